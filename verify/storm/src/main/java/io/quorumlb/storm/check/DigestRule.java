package io.quorumlb.storm.check;

import io.quorumlb.proto.v1.ChangeKind;
import io.quorumlb.proto.v1.ClusterEvent;
import io.quorumlb.proto.v1.GenerationEvent;
import io.quorumlb.proto.v1.InstallState;
import io.quorumlb.proto.v1.NodeReport;
import io.quorumlb.proto.v1.NodeStatus;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.PoolReport;
import io.quorumlb.proto.v1.PoolStatus;
import io.quorumlb.storm.check.Finding.Step;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A generation has one digest: in the log, as each node builds it, and in each switch that is reported as verified.
 * Nodes also have the same committed state at the same index.
 */
final class DigestRule {
    private final Map<String, Claim> claims = new HashMap<>();
    private final Map<String, Finding> findings = new LinkedHashMap<>();

    private record Claim(String digest, long at, String source) {
        Step step() {
            return new Step(
                    at,
                    source + " "
                            + (digest.isEmpty() ? "no digest" : digest.substring(0, Math.min(16, digest.length()))));
        }
    }

    private DigestRule() {}

    static List<Finding> check(Run run) {
        var rule = new DigestRule();
        // A pool that is created again has the same name and generation numbers, but another ID.
        Map<String, Integer> ids = new HashMap<>();
        Map<Integer, String> names = new HashMap<>();
        for (Reports.Cluster sample : run.reports.clusters()) {
            for (PoolStatus pool : sample.status().getPoolsList()) {
                names.put(pool.getId(), pool.getName());
                ids.putIfAbsent(pool.getName(), pool.getId());
            }
        }
        rule.checkLog(run.log, ids, names);
        run.reports.clusters().forEach(sample -> rule.checkReports(sample, names));
        return List.copyOf(rule.findings.values());
    }

    private void checkLog(CommitLog log, Map<String, Integer> ids, Map<Integer, String> names) {
        List<Pool> deleted = log.commits().descendingMap().values().stream()
                .flatMap(commit -> commit.events().stream())
                .filter(event -> event.getPool().getKind() == ChangeKind.CHANGE_KIND_DELETED)
                .map(event -> event.getPool().getPool())
                .toList();
        deleted.forEach(pool -> ids.put(pool.getName(), pool.getId()));
        for (CommitLog.Range range : log.ranges()) {
            for (Commit commit : range.commits()) {
                for (ClusterEvent event : commit.events()) {
                    GenerationEvent generation = event.getGeneration();
                    Integer id = ids.get(generation.getPool());
                    if (event.hasPool()) {
                        ids.put(
                                event.getPool().getPool().getName(),
                                event.getPool().getPool().getId());
                    } else if (event.hasGeneration() && id != null) {
                        claim(
                                subject(id, generation.getNumber(), names),
                                new Claim(
                                        generation.getExpectedDigest(),
                                        commit.time().to(),
                                        "the log has"));
                    }
                }
            }
            // Pools may have been replaced in the part of the log that no watch delivered.
            ids.clear();
        }
    }

    private void checkReports(Reports.Cluster sample, Map<Integer, String> names) {
        long at = sample.call().end();
        for (NodeStatus node : sample.status().getNodesList()) {
            NodeReport report = node.getReport();
            String name = node.getNode();
            if (!report.getCommittedDigest().isEmpty()) {
                claim(
                        "the state at index " + report.getCommittedIndex(),
                        new Claim(report.getCommittedDigest(), at, name + " reports"));
            }
            for (PoolReport pool : report.getPoolsList()) {
                if (pool.getGeneration() == 0) {
                    continue;
                }
                String subject = subject(pool.getPoolId(), pool.getGeneration(), names);
                claim(subject, new Claim(pool.getExpectedDigest(), at, name + " has committed"));
                if (!pool.getBuiltDigest().isEmpty()) {
                    claim(subject, new Claim(pool.getBuiltDigest(), at, name + " has built"));
                }
                if (pool.getState() == InstallState.INSTALL_STATE_CONVERGED && !node.getWitness()) {
                    claim(
                            subject,
                            new Claim(pool.getInstalledDigest(), at, name + " reports as verified a switch with"));
                }
            }
        }
    }

    private static String subject(int pool, long generation, Map<Integer, String> names) {
        return "generation " + generation + " of pool " + names.getOrDefault(pool, "?") + " (ID " + pool + ")";
    }

    private void claim(String subject, Claim claim) {
        Claim first = claims.putIfAbsent(subject, claim);
        if (first != null && !first.digest().equals(claim.digest())) {
            findings.computeIfAbsent(
                    subject,
                    _ -> Finding.certain(Rule.DIGESTS, subject + " has two digests", first.step(), claim.step()));
        }
    }
}
