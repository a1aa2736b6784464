/** A record's text is named either by `field`, or by the pair `promptField` and `answerField`. */
type Named = { readonly [Key in 'field' | 'promptField' | 'answerField']?: string | null | undefined };

export function problemOfFields({ field, promptField, answerField }: Named): string | undefined {
  if (!promptField && !answerField) return undefined;
  if (field)
    return 'Cannot use --field with --prompt-field or --answer-field: a record is either one text or a prompt with its answer. Omit --field, or the other two.';
  if (!promptField || !answerField)
    return `--prompt-field and --answer-field name a pair. Add ${promptField ? '--answer-field' : '--prompt-field'} NAME.`;
  return promptField === answerField
    ? `--prompt-field and --answer-field both name "${promptField}". Name two different columns.`
    : undefined;
}

/** Spread over saved settings: to name one field unsets those that were named before. */
export const replacingFields = ({ field = null, promptField = null, answerField = null }: Named): Named =>
  field || promptField || answerField ? { field, promptField, answerField } : {};
