package io.quorumlb.verify.cluster;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceAccessMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Marks tests that need exclusive use of the {@link Lab}, because they stop nodes or change shared objects. */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Tag("cluster")
@ResourceLock(value = LabExtension.LAB, mode = ResourceAccessMode.READ_WRITE)
@ExtendWith(LabExtension.class)
@interface ClusterTest {}
