/** The one notice of a model's network. It is not signed or forwarded: the connection authenticates its sender. */
import {
  type Cid,
  DigestError,
  decodeCbor,
  encodeCbor,
  parseCid,
  problemOfNickname,
} from '@murmuration/base';
import { partsMax } from '@murmuration/protocol';

export interface Inventory {
  /** The newest offer of each part that the sender knows. */
  readonly offers: readonly Cid[];
  /** Places in `offers` whose weights it has. */
  readonly holds: readonly number[];
  /** False for a command that only visits. */
  readonly stays: boolean;
  readonly nickname: string | null;
}

export const encodeInventory = (inventory: Inventory): Uint8Array => encodeCbor({ ...inventory });

/** Nothing for any other notice. */
export function readInventory(notice: Uint8Array): Inventory | undefined {
  try {
    const { offers, holds, stays, nickname } = Object(decodeCbor(notice, 2 * partsMax + 16));
    if (!Array.isArray(offers) || offers.length > partsMax || !Array.isArray(holds)) return undefined;
    if (!holds.every((place) => Number.isInteger(place) && place in offers)) return undefined;
    const isNickname = typeof nickname === 'string' && !problemOfNickname(nickname);
    return {
      offers: offers.map((offer) => parseCid(String(offer))),
      holds,
      stays: stays === true,
      nickname: isNickname ? nickname : null,
    };
  } catch (error) {
    if (error instanceof DigestError) return undefined;
    throw error;
  }
}
