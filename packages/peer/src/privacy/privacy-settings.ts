import { guaranteeInWords, PrivacyError, parseGuarantee } from '@murmuration/privacy';
import * as z from 'zod';

const guaranteeSchema = z
  .strictObject({ epsilon: z.number(), delta: z.number(), unit: z.string() })
  .superRefine((guarantee, context) => {
    try {
      parseGuarantee(guaranteeInWords(guarantee));
    } catch (error) {
      if (!(error instanceof PrivacyError)) throw error;
      context.addIssue(error.message);
    }
  });

/** The settings of differential privacy. `engineInitOf` passes them on as one object, `EngineInit.privacy`. */
export const privacySettings = {
  /** The peer adds the noise that this guarantee needs, and stops training when the budget is spent. `null`: no noise. */
  privacy: guaranteeSchema.nullable().default(null),
  /** With `privacy`: about how many units the data have; others can learn it. Absent: they are counted once, with noise. */
  privacyUnits: z.int().min(1).optional(),
};
