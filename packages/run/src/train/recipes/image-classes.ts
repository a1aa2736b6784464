/** The classes of a new run on images or arrays. */

import {
  classesSchema,
  dataSettingsOf,
  namesInWords,
  problemOfClassMap,
  type SettingsOf,
} from '@murmuration/base';
import { type ImageClasses, listImageClasses } from '@murmuration/datasets';
import { combinationsInWords } from '@murmuration/documents';
import { settledDataPaths } from '../../create/data-paths.ts';
import { privacyUnitOf, whyPrivate } from '../../create/private-data.ts';
import { notify, warn } from '../../create/progress.ts';
import type { Request } from '../../create/request.ts';
import { badOption } from '../../errors.ts';

/** `undefined` for an observer. */
export function folderOf({ data = [] }: Request): string | undefined {
  if (data.length > 1)
    throw badOption(
      `Cannot use ${data.join(', ')}: images and arrays are read from a single folder. Pass only one.`,
    );
  return settledDataPaths(data)[0];
}

/** Without a model or classes, a folder counts only if it looks like a dataset of images. */
export const imagesIn = (path: string, request: Request, readsLists = false): ImageClasses | undefined =>
  listImageClasses(path, {
    map: request.classMap ?? undefined,
    unitField: privacyUnitOf(request),
    isSure: (request.model ?? request.classes) !== undefined,
    readsLists,
  });

/** `declared` names count before `found` ones. Refuses what the founder's own peer would refuse, before there is a run. */
export async function settleClasses(
  declared: readonly string[] | undefined,
  found: readonly string[] | undefined,
  images: ImageClasses | undefined,
  request: Request,
): Promise<readonly string[]> {
  const remedy = 'List the classes of all peers with --classes, such as --classes benign,malignant.';
  const reason = !declared && request.data && (await whyPrivate(request));
  if (reason)
    throw badOption(
      `Cannot take class names from private data: ${reason}, and all peers would see them. ${remedy}`,
    );
  const names = declared ?? found;
  if (!names) throw badOption(`Cannot name the classes: there is no --data. ${remedy}`);
  if (!classesSchema.safeParse(names).success)
    throw badOption(
      `Cannot take class names from ${request.data}: a classifier needs 2 to 32,768 names of 1 to 256 characters, ` +
        `but the data have ${namesInWords(names) || 'none'}. ${remedy}`,
    );
  const problem = problemOfClassMap(names, dataSettingsOf(request).classMap);
  if (problem) throw badOption(problem);
  images?.check(names, request.multiLabel);
  if (images?.isCt && request.pixelRange === undefined)
    throw badOption(
      `Cannot scale the CT scans of ${request.data}: each file's own window would make equal tissues look different. ` +
        'Pass one window in Hounsfield units, such as --pixel-range -160,240 for soft tissue, or --pixel-range per-image.',
    );
  const rare = declared ? [] : (images?.rareNames() ?? []);
  if (rare.length > 0)
    throw badOption(
      `Cannot take class names from ${request.data}: fewer than five patients or images have ${namesInWords(rare)}, and all peers would see that. ` +
        'Withhold such a name with --map-class LABEL=rare-1, or declare all classes with --classes.',
    );
  if (!declared)
    notify(request, `Classes from --data: ${namesInWords(names)}; all peers will see these names.`);
  const combinations = !declared && !request.multiLabel && combinationsInWords(names);
  if (combinations) warn(request, combinations);
  return names;
}

/** The classes of a model that reads only images. `remedy` is for data without any. */
export async function classesOfImages(
  request: Request,
  remedy: string,
  readsLists = false,
): Promise<Pick<SettingsOf<'arrays'>, 'multiLabel'> & { readonly classes: string[] }> {
  const path = folderOf(request);
  const found =
    path === undefined
      ? undefined
      : imagesIn(path, request, readsLists && !request.classes && !request.classWeights);
  if (path !== undefined && !found)
    throw badOption(`Cannot train a classifier on ${path}: it has no images. ${remedy}`);
  const multiLabel = request.multiLabel || found?.isMultiLabel === true;
  const classes = [
    ...(await settleClasses(request.classes, found?.names, found, { ...request, multiLabel })),
  ];
  return { classes, ...(multiLabel && { multiLabel: 'list' }) };
}
