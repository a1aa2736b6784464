import { dataSettingsOf } from '@murmuration/base';
import { findTexts, pathOfFound, surveyedBytesMax, surveyFiles } from '@murmuration/documents';
import { settledDataPaths } from '../create/data-paths.ts';
import type { PeerRequest } from '../create/request.ts';
import { savedIn } from '../train/start-peer.ts';
import { questionsOf } from './questions.ts';

/** Or a folder of Slack. Other documents take long to read. */
const mayBeChat = /(\.(te?xt|json|zip|[ct]sv)|[\\/][^.\\/]*)$/i;

/** At a peer's first start with data: the authors of its chats, if one of those does not show its owner. */
export async function unknownSpeakers(request: PeerRequest): Promise<readonly string[]> {
  const { data, directory, speaker, privacy } = request;
  if (!data || speaker !== undefined || privacy || savedIn(directory).data?.length) return [];
  const settings = dataSettingsOf(request);
  const found = findTexts(settledDataPaths(data), settings);
  const files = found.files.filter((file) => mayBeChat.test(pathOfFound(file)));
  const survey = await surveyFiles({ ...found, files }, settings, surveyedBytesMax);
  const { speakers, isSpeakerUnsure } = questionsOf(survey, false);
  return isSpeakerUnsure ? speakers : [];
}
