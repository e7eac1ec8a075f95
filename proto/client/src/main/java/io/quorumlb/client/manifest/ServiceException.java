package io.quorumlb.client.manifest;

import io.quorumlb.service.InvalidServiceException;

/** A {@link ServiceDefinition} cannot be expanded. The caller adds the name of the argument or key. */
public final class ServiceException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    /** The part of a definition that is wrong. */
    public enum Part {
        VIP,
        PROTOCOL,
        MONITOR,
        MEMBER
    }

    private final Part part;
    private final int member;

    ServiceException(InvalidServiceException cause) {
        super(cause.getMessage(), cause);
        this.part = switch (cause.part()) {
            case NAME, LABELS, VIP, PORTS -> Part.VIP;
            case PROTOCOL -> Part.PROTOCOL;
            case MONITOR, CHECKED_PORT -> Part.MONITOR;
            case MEMBER -> Part.MEMBER;
        };
        this.member = cause.member();
    }

    /** Returns the part that is wrong. */
    public Part part() {
        return part;
    }

    /** Returns the index of the member, if the part is {@link Part#MEMBER}. */
    public int member() {
        return member;
    }
}
