package io.quorumlb.node.doctor;

/** The result of reading one property of the host. */
sealed interface HostReading<T> {
    /** The value was read. */
    record Known<T>(T value) implements HostReading<T> {}

    /** The value could not be read. */
    record Unknown<T>(String reason) implements HostReading<T> {}
}
