/** The HTTP routes of the dashboard and the API, with the fields that their requests may have. */
import {
  isCallExpression,
  isObjectLiteralExpression,
  isPropertyAssignment,
  isStringLiteral,
  type ObjectLiteralExpression,
} from 'typescript/ast';
import type { Type } from 'typescript/sync';
import { createReach } from './reach.ts';
import { descendants, type Sources } from './sources.ts';
import { TypeLines } from './type-lines.ts';

function textAt({ properties }: ObjectLiteralExpression, key: string): string | undefined {
  const value = properties
    .filter(isPropertyAssignment)
    .find(({ name }) => name.getText() === key)?.initializer;
  return value && isStringLiteral(value) ? value.text : undefined;
}

export function routeLines(sources: Sources): string[] {
  const { checker } = sources;
  const files = sources.filesWith(/^(?!\s*\*).*\bpath: '\//m);
  const reach = createReach(checker, files);
  return files
    .flatMap(descendants)
    .filter(isObjectLiteralExpression)
    .flatMap((route) => {
      const [method, path] = [textAt(route, 'method'), textAt(route, 'path')];
      if (!method || !path) return [];
      const fields = reach(route)
        .filter(isCallExpression)
        .filter(({ expression }) => expression.getText() === 'readFields')
        .flatMap((call) =>
          new TypeLines(sources, 'json').of(
            `${method} ${path} request $`,
            checker.getTypeAtLocation(call) as Type,
            true,
          ),
        );
      return [`${method} ${path}`, ...fields];
    });
}
