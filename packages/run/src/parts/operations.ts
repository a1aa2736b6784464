/** All that can be done with a model of parts. It is loaded when somebody wants it: most commands do not. */
export { chooseParts, downloadPart, hasParts, trunkForPart } from './choose-part.ts';
export { modelLinkIn } from './edition-report.ts';
export { foundTrunk, modelOfTrunk } from './found-trunk.ts';
export { keepParts } from './keep-parts.ts';
export { keeperStatusIn } from './keeper-status.ts';
export { listParts } from './list-parts.ts';
export { freezeTrunk, localPartOf } from './local-part.ts';
export { offerPart } from './offer-part.ts';
export { openRoutedModel } from './routed-model.ts';
