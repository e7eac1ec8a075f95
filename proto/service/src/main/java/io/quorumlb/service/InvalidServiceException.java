package io.quorumlb.service;

/** A {@link ServiceTemplate} cannot be expanded. The caller adds the name of the argument or key. */
public final class InvalidServiceException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    /** The part of a definition that is wrong. */
    public enum Part {
        NAME,
        LABELS,
        VIP,
        PORTS,
        PROTOCOL,
        MONITOR,
        CHECKED_PORT,
        MEMBER
    }

    private final Part part;
    private final int member;

    InvalidServiceException(Part part, String message) {
        super(message);
        this.part = part;
        this.member = 0;
    }

    InvalidServiceException(int member, String message) {
        super(message);
        this.part = Part.MEMBER;
        this.member = member;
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
