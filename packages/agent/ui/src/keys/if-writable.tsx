import type { ComponentChildren, JSX } from 'preact';
import { useState } from 'preact/hooks';
import { useOnce } from '../data/once';
import { type Access, type Obstacle, obstacleOf } from './obstacle';

/** Why a key or a folder cannot be changed; undefined as long as no reason is known. */
export function useObstacle(name: string, access: Access): Obstacle | undefined {
  return useOnce((signal) => obstacleOf(name, access, signal), `${access} ${name}`).value;
}

/** The buttons for a change, or the reason why it would be refused. */
export function IfWritable({
  obstacle,
  children,
}: {
  readonly obstacle: Obstacle | undefined;
  readonly children: ComponentChildren;
}): JSX.Element {
  const [isInsisting, setInsisting] = useState(false);
  if (obstacle === undefined || isInsisting) return <>{children}</>;
  return (
    <p class="small">
      {obstacle.text}{' '}
      {!obstacle.isCertain && (
        <button type="button" onClick={() => setInsisting(true)}>
          Try anyway
        </button>
      )}
    </p>
  );
}
