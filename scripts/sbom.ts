/**
 * A CycloneDX SBOM of what users get. `npm sbom --omit dev` would miss bundled packages that tests also use,
 * so this filters the whole one.
 */
import { execSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

interface Component {
  readonly 'bom-ref': string;
  readonly name: string;
}

interface Sbom {
  readonly metadata: { readonly component: Component };
  readonly components: readonly Component[];
  readonly dependencies: readonly { readonly ref: string; readonly dependsOn: readonly string[] }[];
}

/** `root` is a checkout after `npm run bundle`. */
export function sbomOf(root: string): Sbom {
  const read = (file: string): string => readFileSync(join(root, file), 'utf8');
  const all: Sbom = JSON.parse(
    execSync('npm sbom --sbom-format cyclonedx --package-lock-only --include dev', {
      cwd: root,
      encoding: 'utf8',
      maxBuffer: 2 ** 26,
    }),
  );
  const { name, dependencies, optionalDependencies } = JSON.parse(read('package.json'));
  const installed = new Set(
    Object.entries({ ...dependencies, ...optionalDependencies }).map((pin) => pin.join('@')),
  );
  // These bring the binaries of each system.
  for (const ref of installed)
    for (const needed of all.dependencies.find((each) => each.ref === ref)?.dependsOn ?? [])
      installed.add(needed);
  const bundled: readonly string[] = read('dist/THIRD-PARTY-NOTICES.txt').match(/(?<=^=== )\S+/gm) ?? [];
  const shipped = new Set([...installed, ...bundled]);
  const component = { ...all.metadata.component, name };
  return {
    ...all,
    metadata: { ...all.metadata, component },
    // A bundled package is no development dependency, whatever the lock file calls it.
    components: all.components
      .filter((each) => shipped.has(each['bom-ref']))
      .map((each) =>
        bundled.includes(each['bom-ref']) ? { ...each, scope: 'required', properties: [] } : each,
      ),
    dependencies: [
      { ref: component['bom-ref'], dependsOn: [...shipped] },
      ...all.dependencies
        .filter(({ ref }) => shipped.has(ref))
        .map(({ ref, dependsOn }) => ({ ref, dependsOn: dependsOn.filter((each) => shipped.has(each)) })),
    ],
  };
}
