/** The storm's API clients: writers, readers, watchers and status pollers. */
@NullMarked
package io.quorumlb.storm.run.api;

import org.jspecify.annotations.NullMarked;
