/** A DNS stub resolver. The launcher limits the JVM's own resolver to /etc/hosts. */
@NullMarked
package io.quorumlb.node.dns;

import org.jspecify.annotations.NullMarked;
