/** A former entry point, kept for compatibility. */

export type { UnitColumn } from '@murmuration/datasets';
export {
  type Frame,
  ImagesError,
  type ImagesErrorCode,
  listPictures,
  openPictures,
  type PictureClass,
  type PictureProblem,
  type Pictures,
  type PicturesInit,
} from '@murmuration/datasets';
