import type { HomeAnswers, HomeForm } from '../../src/home/requests.ts';
import { Choice } from './controls.tsx';
import { useSession } from './session.ts';

export type StepProps = HomeAnswers['form'] & {
  edit(change: Partial<HomeForm>): void;
  go(screen: 'files' | 'review'): void;
  /** Discards the form, and shows a run or the home screen. */
  end(run?: string): Promise<void>;
};

export function DhtChoice({
  isOn,
  edit,
}: Pick<StepProps, 'edit'> & { readonly isOn: boolean }): preact.JSX.Element {
  const { dht } = useSession().texts;
  return (
    <Choice isOn={isOn} detail={isOn ? dht.on : dht.off} onChange={(rendezvous) => edit({ rendezvous })}>
      {dht.title}
    </Choice>
  );
}
