package io.quorumlb.kube.reconcile;

import io.quorumlb.proto.v1.ClusterNode;
import io.quorumlb.proto.v1.Site;
import java.util.List;

/**
 * The state of quorumlb at a configuration revision.
 *
 * @param healthyPools the names of the controller's pools that have an eligible member
 */
public record Snapshot(long revision, Site site, List<ClusterNode> nodes, List<String> healthyPools) {}
