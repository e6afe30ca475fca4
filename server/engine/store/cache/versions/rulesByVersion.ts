import type { VersionRules } from './rules';
import { v1_30 } from './v1_30';
import { v1_31 } from './v1_31';
import { v1_33, v1_34 } from './v1_33';
import { v1_37 } from './v1_37';
import { isAtLeast, type KubernetesVersion } from './version';

/** The versions that changed the rules, the newest first. */
const RULES: readonly (readonly [since: KubernetesVersion, rules: VersionRules])[] = [
  ['1.37', v1_37],
  ['1.34', v1_34],
  ['1.33', v1_33],
  ['1.31', v1_31],
];

export const rulesForVersion = (version: KubernetesVersion): VersionRules =>
  RULES.find(([since]) => isAtLeast(version, since))?.[1] ?? v1_30;
