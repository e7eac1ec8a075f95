/** The response fields that the web UI reads, in proto3 JSON: 64-bit numbers are strings. */
declare namespace Api {
  /** The RPCs that the web UI calls, with request and response. All are read-only. */
  interface Reads {
    ListServices: [Record<string, never>, Services];
    GetClusterStatus: [Record<string, never>, ClusterStatus];
    ListMembers: [{ pool?: string; troubled?: boolean; pageSize?: number; pageToken?: string }, Members];
    GetPoolSlots: [{ pool: string }, Slots];
    ListChanges: [{ afterIndex?: string }, Changes];
  }

  interface Listener {
    id: number;
    name: string;
    vip: string;
    protocol: string;
    port: number;
    portLast: number;
    allPorts: boolean;
    pool: string;
    maxNewConnectionsPerSecond: number;
    labels: Record<string, string>;
  }
  interface Service {
    listener: Listener;
    state: string;
    serving: number;
    wanted: number;
    nodes: number;
    reasons: string[];
    sinceMillis: string;
    forwarding: string;
    vipOwner: string;
  }
  interface Services {
    services: Service[];
    nodes: number;
    verdict: string;
    answeredBy: string;
  }

  interface PoolStatus {
    id: number;
    name: string;
    generation: string;
  }
  interface PoolReport {
    poolId: number;
    generation: string;
    state: string;
    detail: string;
  }
  interface NodeReport {
    role: string;
    announced: boolean;
    notAnnouncedReason: string;
    conditions: { code: string; text: string }[];
    pools: PoolReport[];
    datapath?: SwitchReport;
  }
  interface SwitchReport {
    connectionTable?: ConnectionTableReport;
    verifiedRevision?: VerifiedRevision;
  }
  interface VerifiedRevision {
    laggingPools: LaggingPool[];
  }
  interface LaggingPool {
    poolId: number;
    reason: string;
  }
  interface ConnectionTableReport {
    state: string;
    reason: string;
  }
  /** The report is present once the node has sent a heartbeat. */
  /** Set while an operator keeps the node in maintenance. */
  interface NodeMaintenance {
    reason: string;
    sinceMillis: string;
    by: string;
  }
  type NodeStatus = { node: string; ageMillis: number; maintenance?: NodeMaintenance } & (
    | { reachable: true; heard: true; report: NodeReport }
    | { reachable: false; heard: boolean; report?: NodeReport }
  );
  interface Vip {
    address: string;
    segment: string;
    owner: string;
    state: string;
    reason: string;
    listeners: string[];
    conflicts: string[];
  }
  interface ClusterStatus {
    clusterId: string;
    nodes: NodeStatus[];
    pools: PoolStatus[];
    vips: Vip[];
    revision: string;
  }

  interface Timers {
    hold?: { heldAs: string; untilMillis: string; leftMillis: string; reason: string };
    drainEnd?: { untilMillis: string; leftMillis: string };
    ramp?: { steps: number; done: number };
  }
  interface Member {
    id: number;
    name: string;
    pool: string;
    address: string;
    weight: number;
    ceiling?: number;
    admin: string;
    discovery?: { state: string };
    labels: Record<string, string>;
  }
  interface MemberObservation {
    observer: string;
    health: string;
    detail: string;
    suspicion: string;
  }
  interface MemberStatus {
    member: Member;
    effectiveWeight: number;
    slots: number;
    observations: MemberObservation[];
    heldDown: string;
    keepsConnections: boolean;
    reportedWeight?: number;
    timers?: Timers;
  }
  interface Members {
    members: MemberStatus[];
    nextPageToken: string;
  }

  interface MemberShare {
    id: number;
    name: string;
    slots: number;
    retired: boolean;
  }
  interface Slots {
    owners: number[];
    members: MemberShare[];
    lastChange?: { reason: string; committedMillis: string; ownersBefore: number[] };
    elders: number[];
  }

  /** The kind of change, and the object under the name of its type. */
  type ObjectEvent<Kind extends string> = { kind: string } & Record<Kind, { name: string }>;
  interface Event {
    segment?: ObjectEvent<'segment'>;
    pool?: ObjectEvent<'pool'>;
    member?: { kind: string; member: Member };
    listener?: ObjectEvent<'listener'>;
    loadBalancer?: ObjectEvent<'loadBalancer'>;
    prefixList?: ObjectEvent<'prefixList'>;
    generation?: { pool: string; reason: string; eligible: number; members: number; committedMillis: string };
    emptiness?: { pool: string; empty: boolean };
    service?: { node: string; inService: boolean; reason: string };
    maintenance?: { node: string; maintenance?: NodeMaintenance };
    gateway?: { home: string; owner: string };
    vip?: { address: string; owner: string };
    slotFunction?: string;
    featureLevel?: number;
    node?: { kind: string; node: { id: string } };
    timers?: { pool: string; member: string; timers?: Timers };
  }
  interface CommittedChange {
    change: { index: string; revision: string; events: Event[] };
    appliedMillis: string;
    write?: AuditRecord;
  }
  interface Changes {
    changes: CommittedChange[];
    index: string;
    since: string;
  }
  interface AuditRecord {
    timeMillis: string;
    caller: string;
    address: string;
    method: string;
    revision: string;
  }
}
