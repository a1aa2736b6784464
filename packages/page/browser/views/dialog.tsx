import type { ComponentChildren } from 'preact';
import { useId, useRef, useState } from 'preact/hooks';

interface DialogProps {
  readonly title: string;
  readonly close: string;
  readonly isPrimary?: boolean;
  /** Rendered from the first opening on, so that an action goes on while the dialog is closed. */
  readonly children: (openings: number) => ComponentChildren;
}

/** A button that opens a modal dialog of the same title. */
export function DialogButton({ title, close, isPrimary, children }: DialogProps): preact.JSX.Element {
  const dialog = useRef<HTMLDialogElement>(null);
  const [openings, count] = useState(0);
  const id = useId();
  const open = (): void => {
    count(openings + 1);
    dialog.current?.showModal();
  };
  return (
    <>
      <button type="button" class={isPrimary ? 'primary' : undefined} aria-haspopup="dialog" onClick={open}>
        {title}
      </button>
      <dialog ref={dialog} aria-labelledby={id}>
        <div class="title">
          <h2 id={id}>{title}</h2>
          <button type="button" class="plain" onClick={() => dialog.current?.close()}>
            {close}
          </button>
        </div>
        {openings > 0 && children(openings)}
      </dialog>
    </>
  );
}
