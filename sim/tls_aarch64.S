/* tls_aarch64.S - the function that tls.c puts into TLS descriptors.
 * Layer: sim. x0 points to the descriptor, and returns the variable's distance
 * from the thread pointer. The caller expects every other register to survive,
 * so this saves all that the C function tls_described() may change. */

#if defined(__aarch64__)

    .text
    .globl tls_resolver
    .hidden tls_resolver
    .type tls_resolver, %function
tls_resolver:
    .cfi_startproc
    stp x29, x30, [sp, #-16]!
    .cfi_def_cfa_offset 16
    .cfi_offset x29, -16
    .cfi_offset x30, -8
    mov x29, sp
    .cfi_def_cfa_register x29
    stp x1, x2, [sp, #-16]!
    stp x3, x4, [sp, #-16]!
    stp x5, x6, [sp, #-16]!
    stp x7, x8, [sp, #-16]!
    stp x9, x10, [sp, #-16]!
    stp x11, x12, [sp, #-16]!
    stp x13, x14, [sp, #-16]!
    stp x15, x16, [sp, #-16]!
    stp x17, x18, [sp, #-16]!
    sub sp, sp, #512
    mov x1, sp
    st1 {v0.2d-v3.2d}, [x1], #64
    st1 {v4.2d-v7.2d}, [x1], #64
    st1 {v8.2d-v11.2d}, [x1], #64
    st1 {v12.2d-v15.2d}, [x1], #64
    st1 {v16.2d-v19.2d}, [x1], #64
    st1 {v20.2d-v23.2d}, [x1], #64
    st1 {v24.2d-v27.2d}, [x1], #64
    st1 {v28.2d-v31.2d}, [x1], #64

    ldr x0, [x0, #8]
    bl tls_described
    mrs x1, tpidr_el0
    sub x0, x0, x1

    ld1 {v0.2d-v3.2d}, [sp], #64
    ld1 {v4.2d-v7.2d}, [sp], #64
    ld1 {v8.2d-v11.2d}, [sp], #64
    ld1 {v12.2d-v15.2d}, [sp], #64
    ld1 {v16.2d-v19.2d}, [sp], #64
    ld1 {v20.2d-v23.2d}, [sp], #64
    ld1 {v24.2d-v27.2d}, [sp], #64
    ld1 {v28.2d-v31.2d}, [sp], #64
    ldp x17, x18, [sp], #16
    ldp x15, x16, [sp], #16
    ldp x13, x14, [sp], #16
    ldp x11, x12, [sp], #16
    ldp x9, x10, [sp], #16
    ldp x7, x8, [sp], #16
    ldp x5, x6, [sp], #16
    ldp x3, x4, [sp], #16
    ldp x1, x2, [sp], #16
    ldp x29, x30, [sp], #16
    .cfi_def_cfa sp, 0
    .cfi_restore x29
    .cfi_restore x30
    ret
    .cfi_endproc
    .size tls_resolver, . - tls_resolver

#endif

    .section .note.GNU-stack, "", %progbits
