package io.quorumlb.verify.cluster;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceAccessMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Marks tests that share the {@link Lab} with other such tests. They change only their own pools and VIPs, and leave the lab's
 * pools, nodes and members alone.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Tag("cluster")
@ResourceLock(value = LabExtension.LAB, mode = ResourceAccessMode.READ)
@ExtendWith(LabExtension.class)
@interface SharedClusterTest {}
