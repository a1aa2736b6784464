/** How the layers of Gemma 4 differ from each other, as `transformers` reads it in `configuration_gemma4.py`. */
import { CheckpointError } from '../errors.ts';
import type { Layer, LayerSizes } from './architecture.ts';
import { createSettings, type Settings } from './settings.ts';

const overridable: readonly string[] = ['head_dim', 'num_key_value_heads'];

/** Settings that hold for one layer alone. Older files give them for all layers without a window. */
function overridesOf(settings: Settings, layer: number, isFull: boolean): Settings | undefined {
  const byLayer = settings.part('per_layer_config');
  if (byLayer) {
    // Indices may have leading zeros.
    const key = byLayer.names().find((each) => Number(each) === layer);
    return key === undefined ? undefined : byLayer.part(key);
  }
  if (!isFull) return undefined;
  const keyHeads = settings.optionalNumber('num_global_key_value_heads');
  return createSettings({
    head_dim: settings.count('global_head_dim'),
    ...(settings.optionalFlag('attention_k_eq_v') && keyHeads && { num_key_value_heads: keyHeads }),
  });
}

function headsOf(settings: Settings, layer: number, isFull: boolean): Omit<LayerSizes, 'innerWidth'> {
  const overrides = overridesOf(settings, layer, isFull) ?? createSettings({});
  const other = overrides.names().find((name) => !overridable.includes(name));
  if (other !== undefined)
    throw new CheckpointError(
      `config.json: ${other} in per_layer_config is not supported (supported: ${overridable.join(', ')}). Choose another model.`,
      { code: 'unknown-architecture', setting: other },
    );
  const count = (name: string): number =>
    (overrides.names().includes(name) ? overrides : settings).count(name);
  return { headWidth: count('head_dim'), keyHeads: count('num_key_value_heads') };
}

/** The last `num_kv_shared_layers` reuse the keys and values of the last layer of their kind before them. */
function keysFromOf(settings: Settings, kinds: readonly string[], layer: number): number | undefined {
  const shared = settings.optionalNumber('num_kv_shared_layers') ?? 0;
  const first = Math.max(kinds.length - shared, 0);
  if (layer < first) return undefined;
  const source = kinds.slice(0, first).lastIndexOf(kinds[layer] as string);
  if (source >= 0) return source;
  throw new CheckpointError(
    `config.json: num_kv_shared_layers=${shared} leaves no ${kinds[layer]} layer with its own keys and values. ` +
      'Choose a model that runs alone, not a draft model.',
    { code: 'unknown-architecture', setting: 'num_kv_shared_layers', value: shared },
  );
}

/** Throws `CheckpointError`, as `decoderOf`. */
export function gemma4Layer(settings: Settings, kinds: readonly string[], layer: number): Partial<Layer> {
  const isFull = kinds[layer] === 'full_attention';
  const keysFrom = keysFromOf(settings, kinds, layer);
  const isDoubled = keysFrom !== undefined && settings.optionalFlag('use_double_wide_mlp');
  const innerWidth = (isDoubled ? 2 : 1) * settings.count('intermediate_size');
  return {
    scale: 1,
    sizes: { ...headsOf(settings, layer, isFull), innerWidth },
    ...(keysFrom !== undefined && { keysFrom }),
    ...(isFull && settings.optionalFlag('attention_k_eq_v') && { keysAreValues: true }),
  };
}
