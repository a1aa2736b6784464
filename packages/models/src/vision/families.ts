/** The supported image models. */
import { withHint } from '@murmuration/base';
import { CheckpointError } from '../errors.ts';
import type { Config } from '../graphs/settings.ts';
import type { ImageFamily } from './family.ts';
import { resnet } from './resnet.ts';
import { dinov2, vit } from './transformer.ts';

/** By `model_type`. */
const families: Readonly<Record<string, ImageFamily>> = { dinov2, resnet, vit };

export const isSupportedImageModel = ({ model_type: type }: Config): boolean =>
  typeof type === 'string' && Object.hasOwn(families, type);

/** Whether a `config.json` describes a model that reads only images, supported or not. */
export const isImageModel = (config: Config): boolean =>
  isSupportedImageModel(config) ||
  /ForImageClassification/.test(String(config.architectures)) ||
  /^(sig|chinese_)?c?lip\d?$|^timm/.test(String(config.model_type)) ||
  'pretrained_cfg' in config ||
  (!('vocab_size' in config || 'text_config' in config) &&
    ('num_channels' in config || 'image_size' in config));

export const unsupportedImageModel = (problem: string): CheckpointError =>
  new CheckpointError(
    `${problem}. Choose a model such as facebook/dinov2-small, or export this one to ONNX and pass that file: ` +
      'murmur train model.onnx --data FOLDER',
    { code: 'unknown-architecture', known: Object.keys(families) },
  );

/** Throws `CheckpointError` `unknown-architecture`. */
export function imageFamilyOf(config: Config): ImageFamily {
  const { model_type: type = config.architecture, num_channels: channels = 3 } = config;
  if (!isSupportedImageModel(config))
    throw unsupportedImageModel(
      `config.json: the image model ${JSON.stringify(type ?? null)} is not supported ` +
        `(supported: ${Object.keys(families).join(', ')})`,
    );
  const family = families[String(type)] as ImageFamily;
  const variant = channels === 3 ? family.refusedFlags?.find((flag) => config[flag]) : `${channels} channels`;
  if (variant) throw unsupportedImageModel(`config.json: ${type} with ${variant} is not supported`);
  return family;
}

/** Throws `CheckpointError` `unknown-architecture` for an image model. */
export function checkReadsText(config: Config): void {
  if (!isImageModel(config)) return;
  imageFamilyOf(config);
  throw new CheckpointError(
    withHint(
      `config.json: model_type "${config.model_type}" is an image model, which cannot read text`,
      'To fine-tune it as a classifier, pass a folder of images, and no --label: murmur train MODEL --data FOLDER',
    ),
    { code: 'unknown-architecture', type: config.model_type },
  );
}
