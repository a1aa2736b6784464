/** Of two classes, the second is the event: risks, F1 and calibration are those of that class. */

const noEvent =
  /^(0|-1|no?|false|neg(ative)?|none|absent|(no|not|non)[ _-].+|alive|survived|censored|well|healthy|benign|normal|control)$/i;

/** Whether the names show that the second of two classes is the event. R's `survival` codes it as 2. */
export const hasClearEvent = ([first = '', second = '']: readonly string[]): boolean =>
  (noEvent.test(first) && !noEvent.test(second)) || (first === '1' && second === '2');

/** Reverses two classes whose names show that the first is the event. */
export const withEventSecond = (classes: readonly string[]): string[] =>
  classes.length === 2 && hasClearEvent(classes.toReversed()) ? classes.toReversed() : [...classes];
