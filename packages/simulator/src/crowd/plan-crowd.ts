/** Plans the arrivals and departures of a scenario's light volunteers and Sybil identities. */
import type { Random } from '@murmuration/base';
import type { Setting } from '../peers/setting.ts';
import type { Crowd } from '../scenarios/crowd.ts';
import { drawMs } from '../time/distribution.ts';
import { LightVolunteer } from './light-volunteer.ts';
import { startSybil } from './sybil.ts';

export function planCrowd(setting: Setting, random: Random): void {
  const { scenario, world, keys, pools } = setting;
  if (!scenario.crowd || !pools) return;
  // Peers with a replica have the indices from 0 up.
  let index = 0;
  const visit = (group: Crowd['volunteers'][number], share: number): void => {
    const volunteer = new LightVolunteer(keys.idOf(--index), group, setting, pools, random);
    volunteer.start();
    if (group.visitMs)
      world.after(Math.ceil(share * group.visitMs), () => {
        volunteer.kill();
        visit(group, 1);
      });
  };
  for (const group of scenario.crowd.volunteers)
    for (let made = 0; made < group.count; made++)
      world.after(drawMs(group.arrival, random), () => visit(group, (made + random.unit()) / group.count));
  for (const { count, arrival, abuse } of scenario.crowd.sybils ?? [])
    for (let made = 0; made < count; made++)
      world.after(drawMs(arrival, random), () =>
        startSybil(keys.idOf(--index), abuse, setting, pools, random),
      );
}
