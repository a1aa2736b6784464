export const rows = ['table', 'images', 'fine-tune'].flatMap((name) => [`plain ${name}`, `private ${name}`]);
