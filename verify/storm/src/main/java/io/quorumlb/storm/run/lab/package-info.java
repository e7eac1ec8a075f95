/** The storm's actions on the lab: faults, node operations, traffic, setup and restoration. */
@NullMarked
package io.quorumlb.storm.run.lab;

import org.jspecify.annotations.NullMarked;
