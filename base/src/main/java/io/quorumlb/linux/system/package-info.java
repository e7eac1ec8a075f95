/** The boot clock, sysctls, user IDs, thread priorities and systemd notification. */
@NullMarked
package io.quorumlb.linux.system;

import org.jspecify.annotations.NullMarked;
