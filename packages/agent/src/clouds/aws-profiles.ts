import { join } from 'node:path';
import type { CloudClient } from './cloud-client.js';

/** The settings of one profile, by their names in lower case. */
export type AwsProfile = Readonly<Record<string, string | undefined>>;

/**
 * Reads the profiles in `~/.aws/config` and `~/.aws/credentials`, by name. The second file wins
 * where both have a setting. Source: the AWS SDKs' reference of shared files.
 */
export async function awsProfiles(client: CloudClient): Promise<ReadonlyMap<string, AwsProfile>> {
  const { AWS_CONFIG_FILE, AWS_SHARED_CREDENTIALS_FILE, HOME } = client.env;
  const read = async (given: string | undefined, name: string): Promise<string> => {
    const path = given || (HOME && join(HOME, '.aws', name));
    // Ignore an unreadable file: a service often cannot read its home directory, and gets its keys
    // from the instance instead.
    return path ? await client.file(path).catch(() => '') : '';
  };
  const configured = sectionsOf(await read(AWS_CONFIG_FILE, 'config')).flatMap(([title, rows]) => {
    const name = title === 'default' ? title : /^profile\s+(.+)/.exec(title)?.[1];
    return name === undefined ? [] : [[name, rows] as const];
  });
  const profiles = new Map<string, AwsProfile>();
  const stored = sectionsOf(await read(AWS_SHARED_CREDENTIALS_FILE, 'credentials'));
  for (const [name, settings] of [...configured, ...stored]) {
    profiles.set(name, { ...profiles.get(name), ...settings });
  }
  return profiles;
}

function sectionsOf(text: string): (readonly [string, AwsProfile])[] {
  const [, ...sections] = text.split(/^[ \t]*\[/m);
  return sections.map((section) => {
    const pairs = Array.from(
      section.matchAll(/^[ \t]*(\w+)[ \t]*=[ \t]*(\S+)/gm),
      ([, name = '', value]) => [name.toLowerCase(), value],
    );
    return [section.split(']')[0]?.trim() ?? '', Object.fromEntries(pairs)];
  });
}
