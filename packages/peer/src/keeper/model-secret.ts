import { type Cid, sha256 } from '@murmuration/base';
import { equals } from 'uint8arrays/equals';
import { fromString } from 'uint8arrays/from-string';

/**
 * The pre-shared key of a model's network. It follows from the trunk's id, which every part's settings name: a part's peers
 * need no second link, and the model's link admits nobody to a part.
 */
export const modelSecretOf = (trunk: Cid): Uint8Array => sha256(fromString(`murmuration/1/model\0${trunk}`));

/** Whether a link leads to a model's keepers, and not to a run. */
export const isModelLink = ({
  runId,
  secret,
}: {
  readonly runId: Cid;
  readonly secret?: Uint8Array;
}): boolean => secret !== undefined && equals(secret, modelSecretOf(runId));
