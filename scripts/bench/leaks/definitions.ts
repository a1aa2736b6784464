/** Medical text from npm's @medplum/definitions (Apache-2.0). The texts are HL7's, from its FHIR specification (CC0). */
import { type PublishedPackage, publishedFiles } from '../../../packages/cli/src/demo/published-files.ts';

const records: PublishedPackage = {
  name: '@medplum/definitions',
  version: '4.5.2',
  integrity:
    'sha512-VYVyGf315GKIBf5wb7Ag00RSyOWWHPWwQYP+OciySsavmL/dCIAtYthwbo9Aa8ryunPTo2p7zaMJVimOUVyYSA==',
};
/** Shorter explanations of a code are mostly its name again. */
const definitionLengthMin = 60;

const jsonOf = (files: ReadonlyMap<string, Buffer>, path: string): unknown =>
  JSON.parse((files.get(`package/${path}`) ?? '').toString());

interface Concept {
  readonly display?: string;
  readonly definition?: string;
  readonly concept?: readonly Concept[];
}

const explained = ({ display, definition = '', concept = [] }: Concept): string[] => [
  ...(definition.length < definitionLengthMin
    ? []
    : [`${display}: ${definition.replace(/\s+/g, ' ').trim()}`]),
  ...concept.flatMap(explained),
];

/** What codes in medical records mean, each in a sentence or some. */
export async function readDefinitions(): Promise<string[]> {
  const { entry } = jsonOf(await publishedFiles(records), 'dist/fhir/r4/v3-codesystems.json') as {
    readonly entry: readonly { readonly resource: Concept }[];
  };
  return [...new Set(entry.flatMap(({ resource }) => explained({ concept: resource.concept ?? [] })))];
}
