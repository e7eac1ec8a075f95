package io.quorumlb.node.core.report.state;

import io.quorumlb.consensus.model.IdMap;
import java.util.AbstractList;
import java.util.Iterator;
import java.util.List;
import java.util.ListIterator;
import java.util.Objects;

/** A map of pool reports as a list in ID order, so that a node's report shares the map instead of copying it. */
final class PoolReportList extends AbstractList<PoolReport> {
    private final IdMap<PoolReport> byId;

    PoolReportList(IdMap<PoolReport> byId) {
        this.byId = byId;
    }

    static IdMap<PoolReport> byId(List<PoolReport> reports) {
        if (reports instanceof PoolReportList list) {
            return list.byId;
        }
        IdMap<PoolReport> byId = IdMap.empty();
        for (PoolReport report : reports) {
            byId = byId.with(report.poolId(), report);
        }
        return byId;
    }

    @Override
    public PoolReport get(int index) {
        return byId.values().stream()
                .skip(Objects.checkIndex(index, size()))
                .findFirst()
                .orElseThrow();
    }

    @Override
    public Iterator<PoolReport> iterator() {
        return byId.values().iterator();
    }

    @Override
    public ListIterator<PoolReport> listIterator(int index) {
        return List.copyOf(byId.values()).listIterator(index);
    }

    @Override
    public int size() {
        return byId.size();
    }
}
