package io.quorumlb.client.manifest;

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

    ServiceException(Part part, String message) {
        super(message);
        this.part = part;
        this.member = 0;
    }

    ServiceException(int member, String message) {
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
