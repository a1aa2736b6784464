/** What the name of a column suggests. */
import { number, patientName, person, wordsOf } from '@murmuration/documents';
import type { Cell } from './cells.ts';

/** The row numbers that pandas, R and spreadsheets write. Privacy marks depend on this. */
export const isIndexName = (name: string): boolean =>
  /^(|unnamed: \d+|__index_level_\d+__|index|level_0|row|\.\.\.1|#|n[or]\.?)$/i.test(name);

/** Whether a first cell may begin a row of totals. */
export const namesTotals = (cell: Cell | undefined): boolean =>
  /^((grand |sub)?totals?|sum|summe|gesamt|average):?$/i.test(String(cell));

const patterns = {
  patient: patientName,
  personName: new RegExp(
    `^(${person}|pt)? ?(first|last|middle|maiden|full|given|family|fore|sur|vor|nach|familien|geburts|[fl])? ?name$|` +
      '(^| )((first|last|maiden|family|sur) ?name|initials|e ?mail|phone|pr[eé]nom|apellidos?|cognome|sobrenome|achternaam|nazwisko)$|^(nom|nome|naam|address|姓名|氏名|фио|фамилия)$',
  ),
  identifier: new RegExp(
    `(^| )(id|uu?id|guid|identifier)$|^[ps]id$|^id( |${number})|^(case|record|encounter|account|fall) ?(${number}|name)?$`,
  ),
  /** An identifier if its numbers are long: `hosp_no`, but not `visit_no`. */
  numbered: /( no|nr|nbr|num|number|nummer|#)$/,
  /** Shared by many patients. */
  group:
    /(^| )(site|cent(er|re)|hospital|clinic|ward|unit|department|doctor|physician|provider|type|source|disposition|category|class|label|group|arm|test|region|state|county|country|school|product|item|drug|batch)( ?(id|name|code))?$/,
  /** Exports may write a date as a number of days or seconds. */
  date: /(^| )(date|datetime|timestamp|dob|birthdate|birthday)$|^date /,
  code: /(^| )(icd ?\d*( ?cm)?|cpt|drg|atc|snomed|loinc|zip|postcode|(zip|postal|diagnosis|diag|dx|procedure) ?code)( ?code)?( ?\d+)?$|^((main|primary|secondary) )?(diagnosis|diag(?= ?\d)|dx|procedure) ?\d*$/,
  count:
    /(^| )(days|nights|hours|weeks|months|years|los|stay|counts?|visits|(re)?admissions|number of)( |$)|^(n|num) /,
  class: /(^| )(class|label|category|type|group|stage|grade|status|digit|code|id)$/,
  followUp:
    /(^| )(follow ?up|lenfol|(fu|surv|survival|os|pfs|dfs|rfs|event|death|censor) ?(time|days|months|years)|(time|days|months|years) to (death|event))( |$)/,
  time: /^(\w ?)?(time|days|months|years|duration|stop)$/,
  event:
    /(^| )(death|died|dead|deceased|alive|status|fustat|event|cens|censor|censored|relapse|recurrence)( |$)/,
} as const;

export const isNamedAs = (name: string, ...kinds: readonly (keyof typeof patterns)[]): boolean =>
  kinds.some((kind) => patterns[kind].test(wordsOf(name)));

export const isIdentifierName = (name: string): boolean =>
  isNamedAs(name, 'patient', 'personName', 'identifier');
