package io.quorumlb.node.wire;

import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.wire.ModelCodec;
import io.quorumlb.net.ServiceNames;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.service.ServiceObjects;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The services of a model, as {@link ServiceObjects#byService} defines them. Building it takes linear time. */
public final class ServiceIndex {

    private final Model model;
    private final Map<String, List<Listener>> listeners = new HashMap<>();
    private final Map<Integer, String> names = new HashMap<>();

    /** Finds the services of a model. */
    public ServiceIndex(Model model) {
        this.model = model;
        var site = Site.newBuilder();
        model.pools().values().forEach(pool -> site.addPools(ModelCodec.toWire(pool)));
        model.listeners().values().forEach(listener -> site.addListeners(ModelCodec.toWire(listener, model)));
        ServiceObjects.byService(site.build()).forEach((service, own) -> {
            listeners.put(
                    service,
                    own.stream()
                            .map(listener ->
                                    model.listeners().find(listener.getId()).orElseThrow())
                            .toList());
            own.forEach(listener -> names.put(listener.getId(), service));
        });
    }

    /** Returns the name of the service that a listener of the model is part of. */
    public String serviceOf(Listener listener) {
        return names.getOrDefault(listener.id(), listener.name());
    }

    /**
     * Returns the listeners that a request names, by port; none for an unknown name.
     *
     * @param name that of a service, or else of a listener; {@code listener/NAME} always means a listener
     */
    public List<Listener> select(String name) {
        List<Listener> own = listeners.get(name);
        return own != null
                ? own
                : model.listener(ServiceNames.listenerName(name)).stream().toList();
    }
}
