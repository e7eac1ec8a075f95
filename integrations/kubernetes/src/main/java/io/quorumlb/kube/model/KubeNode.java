package io.quorumlb.kube.model;

import io.quorumlb.net.IpAddress;
import java.util.List;

/**
 * A Kubernetes Node.
 *
 * @param addresses its internal addresses, then its external ones
 * @param excluded the Node must not receive load balancer traffic
 */
public record KubeNode(String name, List<IpAddress> addresses, boolean excluded) {}
