/**
 * Preloaded in the processes that a test forks. An engine or an inspector then runs from the bundle that users install:
 * loading it from the source takes longer than most tests use it.
 */
import { registerHooks } from 'node:module';
import { pathToFileURL } from 'node:url';

const child = /(?:engine\/src\/child|evaluator\/src)\/((?:inspect-)?child)\.ts$/;
const command = process.env.MURMURATION_TEST_COMMAND;
const entry = pathToFileURL(process.argv[1] ?? '').href;
const name = child.exec(entry)?.[1];

if (command && name) {
  const hooks = registerHooks({
    resolve(specifier, context, next) {
      if (specifier !== entry) return next(specifier, context);
      hooks.deregister();
      return next(new URL(`${name}.js`, pathToFileURL(command)).href, context);
    },
  });
}
