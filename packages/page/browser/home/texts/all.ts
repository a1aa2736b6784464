import { ar } from './ar.ts';
import { en, type HomeTexts } from './en.ts';
import { fr } from './fr.ts';
import { hi } from './hi.ts';

export const homeTexts: Readonly<Record<string, HomeTexts>> = { en, fr, hi, ar };
