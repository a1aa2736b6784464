/** In Word and PowerPoint, an element's first children, such as `w:pPr`, contain its properties. */
import { type Attributes, parseXml } from '../content/markup-parser.ts';

export type Properties = ReadonlyMap<string, Attributes>;

export interface OfficeElement {
  readonly name: string;
  readonly attributes: Attributes;
  /** By the names of their elements, at any depth. */
  properties: Properties;
  readonly parent: OfficeElement | undefined;
  /** Among its siblings. */
  readonly index: number;
  children: number;
}

interface OfficeHandler {
  open(element: OfficeElement): void;
  text?(text: string): void;
  close?(element: OfficeElement): void;
}

const none: Properties = new Map();
const texts = new Set(['w:t', 'w:delText', 'm:t', 'a:t', 'p:text']);
/** Properties before a tracked change, and those of a table style's parts. */
const isForeign = (name: string): boolean => name.endsWith('Change') || name === 'w:tblStylePr';

export const isOn = (value = '1'): boolean => value !== '0' && value !== 'false' && value !== 'off';

/** Opens each element once its properties are known. All children of `records` are properties. */
export function parseOffice(xml: string, handler: OfficeHandler, records: readonly string[] = []): void {
  let element: OfficeElement | undefined;
  let isWaiting = false;
  let properties: Map<string, Attributes> | undefined;
  let depth = 0;
  let foreignDepth = 0;
  const announce = (): void => {
    if (element && isWaiting) {
      element.properties = properties ?? none;
      handler.open(element);
    }
    isWaiting = false;
    properties = undefined;
  };
  parseXml(xml, {
    onopentag(name, attributes) {
      if (foreignDepth > 0 || isForeign(name)) foreignDepth++;
      else if (
        depth > 0 ||
        name.endsWith('Pr') ||
        name === 'w:tblPrEx' ||
        records.includes(element?.name ?? '')
      ) {
        depth++;
        properties ??= new Map();
        properties.set(name, attributes);
      } else {
        announce();
        const index = element ? element.children++ : 0;
        element = { name, attributes, properties: none, parent: element, index, children: 0 };
        isWaiting = true;
      }
    },
    ontext(text) {
      if (!texts.has(element?.name ?? '')) return;
      announce();
      handler.text?.(text);
    },
    onclosetag() {
      if (foreignDepth > 0) foreignDepth--;
      else if (depth > 0) depth--;
      else if (element) {
        announce();
        handler.close?.(element);
        element = element.parent;
      }
    },
  });
}
