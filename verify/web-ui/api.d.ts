/** The response fields that the web UI reads, in proto3 JSON: 64-bit numbers are strings. */
declare namespace Api {
  /** The RPCs that the web UI calls, with request and response. All are read-only. */
  interface Reads {
    SearchServices: [Scope & { text?: string; labelSelector?: string; state?: string; byWorstPort?: boolean; page?: SearchPage }, FoundServices];
    SearchMembers: [Scope & { text?: string; troubled: boolean; includeDeleted: boolean; withoutTraffic?: boolean; page: SearchPage }, FoundMembers];
    SearchChanges: [Scope & { afterIndex: string; limit: number; mergePorts: boolean }, FoundChanges];
    GetClusterStatus: [{ brief: true; pool?: string }, ClusterStatus];
    GetTrafficHistory: [Scope, TrafficHistory];
    ListPools: [{ name: string }, { pools: Pool[] }];
    GetPoolSlots: [{ pool: string }, Slots];
  }

  interface Scope {
    service?: string;
    node?: string;
  }
  interface SearchPage {
    orderBy: string;
    descending: boolean;
    offset: number;
    limit: number;
  }

  /** A figure is absent if it is not measured. */
  interface Traffic {
    openConnections?: number;
    newConnectionsPerSecond?: number;
    receivedBitsPerSecond?: number;
    returnedBitsPerSecond?: number;
    receivedPacketsPerSecond?: number;
    returnedPacketsPerSecond?: number;
  }
  interface TrafficReport {
    total?: Traffic;
    nodes: { node: string; error: string; traffic?: Traffic }[];
    simulated: boolean;
  }
  interface TrafficHistory {
    points: { ageMillis: number; traffic?: Traffic; partial: boolean }[];
    intervalMillis: number;
  }

  interface Listener {
    id: number;
    name: string;
    port: number;
    pool: string;
    portPool: string;
    loadBalancer: string;
    whenEmpty: string;
    fallbackPool: string;
    maxNewConnectionsPerSecond: number;
    maxNewConnectionsPerSecondPerClient: number;
    labels: Record<string, string>;
  }
  interface StatusText {
    text: string;
    severity: string;
  }
  interface ServiceDisplay {
    state: StatusText;
    members: string;
    membersPhrase: string;
    port: string;
    atOnce: string;
    handshakes: string;
    handshakesNote: string;
  }
  interface Service {
    listener: Listener;
    service: string;
    state: string;
    nodes: number;
    reasons: string[];
    notes: string[];
    sinceMillis: string;
    forwarding: string;
    vipOwned: boolean;
    vipOwner: string;
    vipProvisionalHolder: string;
    targetPort: number;
    display: ServiceDisplay;
    traffic?: Traffic;
  }
  interface ServiceMatch {
    status: Service;
    address: string;
    ports: Service[];
    wholeService?: Service;
    matchingMember: string;
    matchingMemberAddress: string;
  }
  interface ServiceProblem {
    display: StatusText;
    services: string[];
    serviceCount: number;
    reasons: string[];
    nodes: string[];
  }
  type ServiceCounts = Record<'serving' | 'degraded' | 'down' | 'idle', number>;
  interface FoundServices {
    services: ServiceMatch[];
    total: number;
    offset: number;
    matching: ServiceCounts;
    headline: StatusText;
    causes: ServiceProblem[];
    servicesOmitted: number;
    labels: string[];
    traffic: TrafficReport;
    tenantSelector: string;
  }

  interface Pool {
    balance: string;
    memberMaxConnections: number;
    singlePrimary: boolean;
    monitor?: { type: string; path: string; intervalMillis: number };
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
    handoverRevision: string;
  }
  interface ConditionSubject {
    node: string;
    object: string;
  }
  interface Condition {
    code: string;
    subject?: ConditionSubject;
    text: string;
  }
  interface NodeReport {
    role: string;
    announced: boolean;
    notAnnouncedReason: string;
    conditions: Condition[];
    pools: PoolReport[];
    datapath?: SwitchReport;
    routes?: { sessions: { name: string; state: string }[] };
    segmentAddresses: { segment: string; address: string }[];
  }
  interface SwitchReport {
    connected: boolean;
    version: string;
    datapathType: string;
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
  /** Set while an operator keeps the node in maintenance. */
  interface NodeMaintenance {
    reason: string;
    sinceMillis: string;
    by: string;
  }
  /** The report is present once the node has sent a heartbeat. */
  type NodeStatus = { node: string; ageMillis: number; voting: string; witness: boolean; verifiedPools: number; ownedVips: string[]; ownedVipCount: number; state: StatusText; problems: string[]; poolVerification: string; maintenance?: NodeMaintenance } & (
    | { reachable: true; heard: true; report: NodeReport }
    | { reachable: false; heard: boolean; report?: NodeReport }
  );
  interface Vip {
    address: string;
    display: StatusText;
    reason: string;
    conflicts: string[];
  }
  interface ClusterStatus {
    clusterId: string;
    nodes: NodeStatus[];
    pools: PoolStatus[];
    poolCount: number;
    vips: Vip[];
    verdict: string;
    answeredBy: string;
    leaderlessMillis: string;
    quorumLoss?: { state: StatusText; explanation: string[] };
    warnings: string[];
    problems: string[];
    redundancyText: StatusText;
    redundancy?: { state: string; risks: { node: string; reason: string }[]; unknownReason: string };
  }

  interface Timers {
    hold?: { heldAs: string; untilMillis: string; leftMillis: string; reason: string };
    drainEnd?: { untilMillis: string; leftMillis: string };
    ramp?: { steps: number; done: number };
    claim?: Claim;
  }
  interface Claim {
    run: string;
    owner: string;
    phase: string;
    stopped: boolean;
    drainedByRun: boolean;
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
    traffic?: Traffic;
    balance?: MemberBalance;
  }
  interface MemberBalance {
    maxConnections: number;
    full: boolean;
    poolFull: boolean;
    weightPercent?: number;
  }
  interface MemberMatch {
    status: MemberStatus;
    service: string;
    state: StatusText;
    deletion: string;
    standby: boolean;
    stateMillis?: string;
    stateOlder: boolean;
    lastCheck?: LastCheck;
    ports: MemberMatch[];
    port: string;
  }
  interface LastCheck {
    success: boolean;
    detail: string;
  }
  interface FoundMembers {
    members: MemberMatch[];
    total: number;
    offset: number;
  }

  interface MemberShare {
    id: number;
    name: string;
    slots: number;
    retired: boolean;
    outgoing: boolean;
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
    provisionalTakeover?: boolean;
    failoverTimeMillis?: number;
    featureLevel?: number;
    node?: { kind: string; node: { id: string } };
    timers?: { pool: string; member: string; timers?: Timers };
  }
  interface CommittedChange {
    change: { index: string; revision: string; events: Event[] };
    appliedMillis: string;
    write?: AuditRecord;
  }
  interface EventSubject {
    name: string;
    ports: string[];
  }
  interface ChangeMatch {
    subjects: EventSubject[];
    entry: CommittedChange;
    eventsOmitted: number;
  }
  interface FoundChanges {
    changes: ChangeMatch[];
    index: string;
  }
  interface AuditRecord {
    timeMillis: string;
    caller: string;
    address: string;
    method: string;
    revision: string;
  }
}
