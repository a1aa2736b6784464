import { FactError } from '@murmuration/base';

/** An ONNX model cannot be read or built. */
export class OnnxError extends FactError<
  /** The model exceeds a size limit. */
  | 'too-long'
  /** The file cannot be parsed. */
  | 'malformed'
  /** The model uses an unsupported feature. */
  | 'unsupported'
  /** The path of external data is not allowed. */
  | 'unsafe-location'
  /** The graph or a tensor is inconsistent. */
  | 'invalid-model'
  /** The transformer's dimensions are invalid. */
  | 'bad-config'
  /** The description of the trainable parameters is invalid. */
  | 'bad-parameters'
> {}
