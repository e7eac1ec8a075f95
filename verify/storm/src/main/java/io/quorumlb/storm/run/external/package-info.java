/** The servers outside the cluster that its leader calls during a storm: a name server and a webhook receiver. */
@NullMarked
package io.quorumlb.storm.run.external;

import org.jspecify.annotations.NullMarked;
