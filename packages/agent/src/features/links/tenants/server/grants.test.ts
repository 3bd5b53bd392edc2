import { expect, test } from 'vitest';
import { ENDPOINT_NAMES } from '../../../../../test/support/port-probe.js';
import { TENANT_ENDPOINTS } from './grants.js';

/** The endpoints that tenants must not call. Add a new one here, or else to `TENANT_ENDPOINTS`. */
const CLOSED: Record<string, string> = {
  ACL: `AuthMethodDelete AuthMethodList AuthMethodRead AuthMethodSet Authorize BindingRuleCreate
    BindingRuleDelete BindingRuleImport BindingRuleList BindingRuleRead BindingRuleUpdate
    BootstrapTokens Login Logout PolicyCas PolicyCreate PolicyDelete PolicyImport PolicyList
    PolicyRead PolicyUpdate RemoteRights ReplicationStatus RoleCas RoleCreate RoleDelete RoleImport
    RoleList RoleRead RoleUpdate TokenCas TokenChanges TokenCreate TokenDelete TokenExpansion
    TokenImport TokenList TokenRead TokenRights TokenSelf TokenUpdate WaitingChanges`,
  Agent: 'Certify',
  Agentless: 'Edit Get Heartbeat List Register',
  Area: 'Apply CheckTls Get Join List Members',
  AutoEncrypt: 'Sign',
  Catalog: 'AddressOwner ConnectNodes Datacenters Deregister Register',
  Clusters: 'Admit List',
  Conditions: 'List Refusing Report',
  ConfigEntry: 'Apply Delete Get List',
  ConnectCA:
    'ConfigurationGet ConfigurationSet Found Roots Sign SignForMember SignIntermediate SignWithRoot',
  Coordinate: 'Datacenters ListNodes Node Update',
  Federation:
    'Act Call Execute ForgetSetAside Preview Revoke SetAside Status Trial Write WriteBack',
  GlobalBounds: 'Usage',
  GlobalHistory: 'Get Undo',
  GlobalLock: 'Apply Decide',
  Health: 'CheckOutputs ConnectNodes NodeReport',
  Intention: 'Access Apply Check Edit List Match',
  Internal: 'AnswerChanges EventFire Explain ExplainRelay FailedNodes LostServers NodeDump',
  KVS: 'Changes DeleteUnlocked',
  Keyring: 'Operate',
  Machine:
    'Allow CheckRoots Enrol List ListServices ReplaceSecret Revoke RotateSecret Services Status',
  Mirror: 'Accept Adopt Create Delete List Update',
  Operator: `AutopilotApply AutopilotSettings AutopilotState Load RaftConfiguration RaftRemovePeer
    RaftTransferLeader Segments Top Usage`,
  PreparedQuery: 'Apply Explain Get List',
  Reach: 'List',
  Region: 'Apply Check Exit ForbiddenPlaces List Pin Write',
  Rollout: 'Get List Overview PrefixApply PrefixList Report Start Steer Survey',
  Session: 'Apply Get List Renew',
  Sidecars: 'List Report',
  Snapshot: 'Check Import Plan Restore RestoreIsolated Save',
  Status: 'Condition FarServers Leader Membership Opinion Peers ReadIndex Ready Summary',
  Summary: 'Instances Places Services',
  Txn: 'Apply Read',
  Ui: 'Causes Changes InstanceSearch Instances Keys Node Nodes Opinions Service Services SummedServices',
};

test('every endpoint has been judged as open or closed to tenants', () => {
  const closed = Object.entries(CLOSED).flatMap(([group, names]) =>
    names.split(/\s+/).map((name) => `${group}.${name}`),
  );
  expect(ENDPOINT_NAMES).toEqual([...closed, ...TENANT_ENDPOINTS].sort());
});
