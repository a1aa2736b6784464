/**
 * DICOM files and their headers. Only this folder reads a header: the rest of the program gets pixels, and a patient's
 * identifier to group images by. No error quotes a field.
 */
import { readFileSync } from 'node:fs';
import { inflateRawSync } from 'node:zlib';
import { readPart } from '@murmuration/documents';
import { isHeld } from '@murmuration/system';
import parser, { type DataSet } from 'dicom-parser';
import { dicomBytes } from '../../defaults.ts';

/** By their keywords in the standard (PS3.6). */
export const tags = {
  transferSyntax: 'x00020010',
  modality: 'x00080060',
  patientId: 'x00100020',
  issuerOfPatientId: 'x00100021',
  samplesPerPixel: 'x00280002',
  photometricInterpretation: 'x00280004',
  planarConfiguration: 'x00280006',
  numberOfFrames: 'x00280008',
  rows: 'x00280010',
  columns: 'x00280011',
  bitsAllocated: 'x00280100',
  bitsStored: 'x00280101',
  pixelRepresentation: 'x00280103',
  windowCenter: 'x00281050',
  windowWidth: 'x00281051',
  rescaleIntercept: 'x00281052',
  rescaleSlope: 'x00281053',
  voiLutFunction: 'x00281056',
  paletteDescriptor: 'x00281101',
  palettes: ['x00281201', 'x00281202', 'x00281203'],
  modalityLutSequence: 'x00283000',
  frameVoiLutSequence: 'x00289132',
  pixelValueTransformationSequence: 'x00289145',
  functionalGroups: ['x52009230', 'x52009229'],
  pixelData: 'x7fe00010',
} as const;

export const implicitSyntax = '1.2.840.10008.1.2';

export const dicomName: RegExp = /\.(dcm|dicom)$/i;
/** Archives name files `IM0001`, or by a UID. Other endings are not worth opening. */
const otherName = /\.(?!ima$|img$|dic$)[a-z][a-z\d]{0,7}$/i;
/** The SOP classes of DICOMDIR, waveforms, presentation states, raw data, reports, documents and radiotherapy plans. */
const withoutImage = /1\.2\.840\.10008\.(1\.3\.10|5\.1\.4\.1\.1\.(9|11|66|88|104|481\.[3-9]))(?!\d)/;

/** By its name or its first bytes. One that cannot be opened may count, so that it is reported when it is read. */
export function isDicomImage(path: string): boolean {
  const isNamed = dicomName.test(path);
  if (!isNamed && otherName.test(path)) return false;
  try {
    const head = readPart(path, 0, dicomBytes.start).toString('latin1');
    return head.startsWith('DICM', 128) ? !withoutImage.test(head) : isNamed;
  } catch (error) {
    return isNamed || isHeld(error);
  }
}

/** The meta header stays in front, since its elements are read by their offsets. */
const inflater = (bytes: Uint8Array, start: number): Uint8Array =>
  Buffer.concat([
    bytes.subarray(0, start),
    inflateRawSync(bytes.subarray(start), { maxOutputLength: dicomBytes.inflatedMax }),
  ]);

/** Of a damaged file, the elements before the damage. */
function parse(bytes: Uint8Array, untilTag = ''): DataSet | undefined {
  try {
    return parser.parseDicom(bytes, { TransferSyntaxUID: implicitSyntax, untilTag, inflater });
  } catch (error) {
    return untilTag ? (error as { dataSet?: DataSet }).dataSet : undefined;
  }
}

export function parseDicom(bytes: Uint8Array): DataSet {
  const file = parse(bytes);
  if (!file) throw new Error('the DICOM file is damaged or incomplete: export it again');
  if (!file.elements[tags.pixelData]) throw new Error('the DICOM file has no integer pixel data: remove it');
  return file;
}

/** Reads the whole file only if its header is unusually long. Throws the system's errors. */
export function readDicomHeader(path: string): DataSet | undefined {
  const header = parse(readPart(path, 0, dicomBytes.header), tags.pixelData);
  return header?.elements[tags.pixelData] ? header : parse(readFileSync(path), tags.pixelData);
}

/** Empty for another kind of file, and for one without an id. Throws the system's error for a held file. */
export function patientOf(path: string): string {
  try {
    const header = isDicomImage(path) ? readDicomHeader(path) : undefined;
    const [id, issuer] = [header?.string(tags.patientId), header?.string(tags.issuerOfPatientId)];
    return id && issuer ? `${id} of ${issuer}` : (id ?? '');
  } catch (error) {
    if (isHeld(error)) throw error;
    return '';
  }
}

export function isComputedTomography(path: string): boolean {
  try {
    return isDicomImage(path) && readDicomHeader(path)?.string(tags.modality) === 'CT';
  } catch {
    return false; // Reading the image reports why.
  }
}

/** As the file stores them, compressed or not. */
export function pixelBytesOf({ byteArray, elements }: DataSet): Uint8Array {
  const { dataOffset = 0, length = 0 } = elements[tags.pixelData] ?? {};
  return byteArray.subarray(dataOffset, dataOffset + length);
}
