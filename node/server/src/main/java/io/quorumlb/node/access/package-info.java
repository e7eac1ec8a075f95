/** Authentication, authorisation, quotas and the audit of rejected calls; loading of certificates and tokens. */
@NullMarked
package io.quorumlb.node.access;

import org.jspecify.annotations.NullMarked;
