import { isApiError } from '@konsul/client/fetch/internal';
import type { ComponentChildren, JSX } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { useUnsaved } from '../data/unsaved';
import { Difference } from '../keys/difference-list';
import { Form } from '../parts/form';
import { Mark } from '../parts/mark';
import { type Item, itemText } from './item-text';
import { type Fields, mergeDrafts } from './merge-drafts';

interface ItemFormProps<Edited extends Item, Draft> {
  readonly noun: 'policy' | 'role' | 'token';
  /** The item as it is now; undefined if it is new, or has been deleted. */
  readonly item: Edited | undefined;
  /** The values of all fields. */
  readonly draft: Draft;
  /** The values with which the fields begin for an item. */
  readonly draftOf: (item: Edited | undefined) => Draft;
  readonly onChange: (draft: Draft) => void;
  /** Replaces `base` if it is unchanged. Without one, it creates an item. */
  readonly onSave: (base: Edited | undefined) => Promise<void>;
  readonly onCancel: () => void;
  readonly children: ComponentChildren;
}

/**
 * The form of a policy, role or token. If the item changes or is deleted meanwhile, the form keeps
 * its draft, and saves nothing until the user has seen that change. The draft then includes it.
 */
export function ItemForm<Edited extends Item, Draft extends Fields<Draft>>(
  props: ItemFormProps<Edited, Draft>,
): JSX.Element {
  const { noun, item, draft, draftOf, onChange, onSave, onCancel, children } = props;
  const [first] = useState(item);
  const [base, setBase] = useState(item);
  const [isSaving, setSaving] = useState(false);
  const isOvertaken = base?.ModifyIndex !== item?.ModifyIndex;
  useUnsaved(JSON.stringify(draft) !== JSON.stringify(draftOf(base)));
  const keep = (): void => {
    if (item !== undefined) onChange(mergeDrafts(draftOf(base), draft, draftOf(item)));
    setBase(item);
  };
  const save = async (): Promise<void> => {
    const refusal = new Error(`Nothing was saved, because the ${noun} had changed.`);
    if (isOvertaken) throw refusal;
    setSaving(true);
    try {
      await onSave(base);
    } catch (error) {
      throw isApiError(error, 'CONFLICT') ? refusal : error;
    } finally {
      setSaving(false);
    }
  };
  return (
    <Form
      title={first ? `Edit the ${noun}` : `New ${noun}`}
      verb={base ? 'Save' : 'Create'}
      onSubmit={save}
      onCancel={onCancel}
    >
      {children}
      {/* The page can hear of the user's own save before its answer arrives. */}
      {!isSaving && isOvertaken && (
        <Overtaken noun={noun} isDeleted={item === undefined} onKeep={keep} />
      )}
      {!isSaving && first && item && item.ModifyIndex !== first.ModifyIndex && (
        <Difference before={itemText(first)} after={itemText(item)} />
      )}
    </Form>
  );
}

interface OvertakenProps {
  readonly noun: ItemFormProps<Item, unknown>['noun'];
  readonly isDeleted: boolean;
  readonly onKeep: () => void;
}

function Overtaken({ noun, isDeleted, onKeep }: OvertakenProps): JSX.Element {
  const notice = useRef<HTMLParagraphElement>(null);
  // Below long rules, the notice would lie outside the window.
  useLayoutEffect(() => notice.current?.scrollIntoView({ block: 'center' }), []);
  const isRevoked = isDeleted && noun === 'token';
  const advice = isRevoked
    ? 'It cannot be brought back. Create a new token for your draft.'
    : isDeleted
      ? `You can create a new ${noun} from your draft. No token will have it yet.`
      : 'The lines below show that change. If you keep your draft, it takes the change over, except in text fields that you have edited, too.';
  return (
    <p ref={notice} class="notice" role="alert">
      <Mark tone="warning">
        This {noun} has {isDeleted ? 'been deleted' : 'changed'} since you began.
      </Mark>{' '}
      {advice}{' '}
      {!isRevoked && (
        <button type="button" onClick={onKeep}>
          Keep my draft
        </button>
      )}
    </p>
  );
}
