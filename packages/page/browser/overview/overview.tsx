import { useMemo } from 'preact/hooks';
import { isStudy, type ViewProps } from '../view-props.ts';
import { AmendmentsCard } from './amendments-card.tsx';
import { Chat } from './chat.tsx';
import { ComparisonCard } from './comparison-card.tsx';
import { EditionCard } from './edition-card.tsx';
import { Headline } from './headline.tsx';
import { JoinCard } from './join-card.tsx';
import { LossCard, TrainingLossCard } from './loss-card.tsx';
import { lossSummary } from './loss-summary.ts';
import { MetricsCard, reportsIn } from './metrics-card.tsx';
import { Notices } from './notices.tsx';
import { OutcomeCard } from './outcome-card.tsx';
import { PeersCard } from './peers-card.tsx';
import { PoolsCard, VolunteerCard } from './pool-cards.tsx';
import { Purpose } from './purpose.tsx';
import { TranscribeCard } from './transcribe-card.tsx';
import './overview.css';

/** The first screen: what is trained, how well it learns, who takes part, and a chat with the result or its metrics. */
export function Overview(props: ViewProps): preact.JSX.Element {
  const { picture, curves, sets } = props.heard;
  const { unit } = picture.run;
  const loss = useMemo(() => lossSummary(unit, curves.heldOut, sets), [unit, curves.heldOut, sets]);
  if (isStudy(props))
    return (
      <section class="overview" aria-label={props.words.texts.parts.now}>
        <div class="headline">
          <h2>{props.words.texts.study.title}</h2>
          <Purpose {...props} />
        </div>
        <Notices {...props} />
        <JoinCard {...props} />
        <div class="cards">
          <PeersCard {...props} />
        </div>
      </section>
    );
  return (
    <section class="overview" aria-label={props.words.texts.parts.now}>
      <Headline {...props} loss={loss} />
      <Notices {...props} />
      {picture.profile && !loss && curves.rounds.every(({ meanLoss }) => meanLoss === undefined) && (
        <p class="quiet remark">{props.words.texts.purpose.noLoss}</p>
      )}
      <JoinCard {...props} />
      <VolunteerCard {...props} />
      <PoolsCard {...props} />
      <div class="cards">
        {reportsIn(picture.status).map((report) => (
          <MetricsCard key={report.set ?? ''} report={report} words={props.words} />
        ))}
        <OutcomeCard {...props} />
        {loss || (picture.store !== undefined && !picture.pools) ? (
          <LossCard {...props} loss={loss} />
        ) : (
          <TrainingLossCard {...props} />
        )}
        {picture.status?.volunteer?.state !== 'queued' && <PeersCard {...props} />}
        {picture.does.includes('chat') && unit === 'tokens' && <Chat {...props} />}
        {picture.does.includes('transcribe') && <TranscribeCard {...props} />}
      </div>
      {(picture.status?.phase === 'ended' || picture.status?.trusted?.converged) && (
        <ComparisonCard {...props} />
      )}
      <AmendmentsCard {...props} />
      {picture.edition && <EditionCard {...props} edition={picture.edition} />}
    </section>
  );
}
