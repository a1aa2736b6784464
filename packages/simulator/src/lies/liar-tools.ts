import type { PeerId, Random } from '@murmuration/base';
import type { Setting } from '../peers/setting.ts';

export interface LiarTools {
  readonly setting: Setting;
  readonly index: number;
  readonly id: PeerId;
  readonly random: Random;
}
