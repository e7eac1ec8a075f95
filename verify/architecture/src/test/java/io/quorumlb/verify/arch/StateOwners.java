package io.quorumlb.verify.arch;

import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The classes of {@code node.core} that may call each writing method of {@code StepContext}. A row has several classes if
 * a task is spread over them. {@link StepStateTest} enforces the table.
 */
final class StateOwners {
    /** The methods that only add to the step's output, and are open to all. */
    static final Set<String> OPEN = Set.of("emit", "logEvent", "markDirty", "markDirtyIf", "continueAtOnce");

    private static final SortedMap<String, SortedSet<String>> BY_METHOD = new TreeMap<>();

    static {
        // The step itself.
        owners("NodeCore").write("shortenQueueDelay", "markInputReceived", "setCertificates");
        owners("StepScheduler").write("setSchedule");
        owners("PeerPathProbe").write("markReportChanged");
        owners("Containment").write("setDefects");
        owners("Containment", "FlowInstaller", "NodeSourceNatRules", "QuarantineInstaller")
                .write("rollBack");
        owners("Proposals").write("setProposals");

        // The Raft log. A new term and a pause reset the tasks' state, as its records define.
        owners("RaftLogFollower").write("setLog", "resetLeaderTasks", "resetGatewaysAfterPause");
        owners("ReplicatedClockDriver").write("setClock");
        owners("EmptyPoolLog").write("setNewPools");
        owners("CommittedStateCheck").write("setCommitted");

        // Gossip, health and the network.
        owners("GossipExchange", "GossipMessageBuilder").write("setGossip");
        owners("GossipExchange").write("markPeerUpdated", "markMissing", "queueResponse");
        owners("ProbeScheduler").write("setProbes", "setRechecks", "probeSource");
        owners("ProbeScheduler", "ProbeAdmission").write("setProbeSchedule");
        owners("ProbeScheduler", "ProbeResults", "SuspicionHandler").write("putProbe");
        owners("SuspicionHandler").write("setSuspicions");
        owners("ServiceReadiness", "LocalFaults").write("setService");
        owners("DrainWatch").write("setDrain");
        owners("BlindObservers").write("setBlindObservers");
        owners("WitnessCoverage").write("setWitnessGaps");
        owners("NetworkPolling").write("setNetwork");
        owners("PathScheduler", "PathResults", "EchoRounds", "FreshChecks", "HandshakeOutcomes")
                .write("setPaths");
        owners("LinkFaults", "Isolation").write("setLinkChecks");
        owners("AddressRedirects").write("setRedirects");
        owners(
                        "NeighbourResolution",
                        "NeighbourRequests",
                        "NeighbourPings",
                        "AddressClaims",
                        "KernelEntries",
                        "ArpBudget")
                .write("setNeighbours");

        // The leader's tasks.
        owners(
                        "GenerationProposer",
                        "ChangePreparation",
                        "FirstVerdicts",
                        "HealthHistory",
                        "PlanningScope",
                        "PoolPlans",
                        "RoutineGenerations")
                .write("setPlanning");
        owners("LoadBalancing", "LoadGenerations").write("setBalance");
        owners("LeaderStepDown").write("setNextTransferAt");
        owners("LeaderFaults").write("setNoGossipQuorumSince", "setStepDowns");
        owners("LeaderlessFollowers").write("setLeaderless");
        owners("WitnessSuccessor").write("setWitnessTransfers");
        owners("DnsDiscovery").write("setDnsNames");
        owners("ListenerMoves").write("setListenerMove");
        owners("Successions").write("setFences");
        owners("PoolUpgrades").write("setNextUpgradeCheck");
        owners("TrackingEnds").write("setNextHandoverCheck", "setLearningSince");
        owners("ServiceGrants").write("setNoneServingSince");
        owners("StatusEvents").write("setStatusObservation");
        owners("WebhookDelivery").write("setWebhookAttempts");
        owners("GatewayAssignment").write("setNextGatewayCheck");
        owners("GatewayAssignment", "NodeHistories", "HoldDowns").write("setStability");
        owners("VipFailover").write("setVipFailover");

        // The switch.
        owners("NodeSourceNatRules", "SourceNatCounts", "SourceNatProtection").write("setSourceNat");
        owners("FlowReconciler", "FlowDumps", "FlowInstaller", "FlowRepair", "QuarantineInstaller", "RebuildAudit")
                .write("setDatapath");
        owners("SwitchIntents").write("setTables", "setIntentParts", "setUnbuilt");
        owners("SwitchOutages").write("setSwitchOutage");
        owners("SwitchConfigCheck").write("setSwitchSetup");
        owners("HashFingerprint").write("setFingerprint");
        owners("TableCompleteness", "TableGaps", "TableTransfers", "DeadReceivers")
                .write("setConnectionTable");
        owners("HandoverWatch").write("setHandoverWatch");
        owners("PrimaryLease").write("setLease");
        owners("TrafficCounters").write("setCounters");

        // Gateways, VIPs and routes.
        owners("PeerPathProbe").write("setPeerPaths");
        owners("SuspectedSwitches").write("setSuspectedSwitches");
        owners("GatewayArp").write("setAdvertisements", "setArpRefresh", "clearAdvertisements");
        owners("VipClaims").write("setVipClaims");
        owners("ProvisionalTakeover", "ProbeRounds", "Baselines", "HeldAddresses", "StandaloneMode", "EmergencyTables")
                .write("setTakeover");
        owners("RouteAnnouncement").write("setAnnouncement");

        // Two writers each. The settings contain the attachments and the committed membership.
        owners("NodeCore", "RaftLogFollower").write("setSettings");
        // Flow installation records the revision that it has examined, and revokes a verification.
        owners("RevisionVerifier", "FlowInstaller").write("setRevisions");
        // The report on the owned VIPs includes their conflicts.
        owners("VipVerification", "AddressConflicts").write("setOwnedVips");
    }

    private StateOwners() {}

    /** Returns the simple names of the owners, by method name. */
    static SortedMap<String, SortedSet<String>> byMethod() {
        return new TreeMap<>(BY_METHOD);
    }

    private static Owners owners(String... classes) {
        return new Owners(List.of(classes));
    }

    private record Owners(List<String> classes) {
        void write(String... methods) {
            for (String method : methods) {
                if (BY_METHOD.put(method, new TreeSet<>(classes)) != null) {
                    throw new IllegalStateException(method + " has two rows");
                }
            }
        }
    }
}
