package io.quorumlb.consensus.machine.command;

/** The facts of a rejection that programs act on, so that none of them has to read the message. */
public sealed interface RejectionDetail {
    /** An object that the request names does not exist. */
    record Missing(ObjectRef object) implements RejectionDetail {}

    /** An object of this name exists. */
    record Duplicate(ObjectRef object) implements RejectionDetail {}

    /**
     * Another object has a value that must be unique.
     *
     * @param value the value, for example a member's address and port
     */
    record Taken(String value, ObjectRef holder) implements RejectionDetail {}

    /**
     * The members of a linked pool cannot be changed directly.
     *
     * @param followed the pool in which to make the change
     */
    record Linked(String followed) implements RejectionDetail {}
}
