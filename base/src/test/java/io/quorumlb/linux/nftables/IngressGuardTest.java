package io.quorumlb.linux.nftables;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.linux.LinuxException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IngressGuardTest {
    @ParameterizedTest
    @CsvSource({"ENOENT, 2, true", "EINVAL, 22, true", "EPROTONOSUPPORT, 93, true", "EPERM, 1, false"})
    void kernelWithoutNftablesHasNoGuardButMissingPermissionIsAnError(String name, int errno, boolean absent) {
        assertEquals(absent, NftTable.meansNoTable(new LinuxException("query", errno)), name);
    }
}
