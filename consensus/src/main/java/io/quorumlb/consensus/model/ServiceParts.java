package io.quorumlb.consensus.model;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The objects that form a service, together with the pool of the same name and its members.
 *
 * @param listeners by name; a listener counts only while it has that pool
 * @param prefixLists the names of the inline lists, which are deleted with their last use
 * @param checkPorts true if each of several TCP ports is checked
 */
@RecordBuilder
public record ServiceParts(SortedSet<String> listeners, SortedSet<String> prefixLists, boolean checkPorts)
        implements ServicePartsBuilder.With {
    /** Validates the names. */
    public ServiceParts {
        listeners.forEach(name -> ObjectName.require("pool.service.listeners", name));
        prefixLists.forEach(name -> ObjectName.require("pool.service.prefix_lists", name));
        listeners = Collections.unmodifiableSortedSet(new TreeSet<>(listeners));
        prefixLists = Collections.unmodifiableSortedSet(new TreeSet<>(prefixLists));
    }
}
