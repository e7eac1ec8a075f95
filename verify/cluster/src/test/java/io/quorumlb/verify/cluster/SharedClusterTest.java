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
 * A class of tests that take a {@link Site} at the same time as others like it. Pools and VIPs that it changes are its own;
 * the site's pools, nodes and members it leaves as they are.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Tag("cluster")
@ResourceLock(value = SiteExtension.SITE, mode = ResourceAccessMode.READ)
@ExtendWith(SiteExtension.class)
@interface SharedClusterTest {}
