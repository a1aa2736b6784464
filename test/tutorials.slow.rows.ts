/** The others start too many processes or need outside programs, and are only in the release suite. */
export const rows = ['add-a-language.md', 'fine-tune-with-friends.md', 'private-classifier.md'];
