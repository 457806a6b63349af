/* ask.h - asks the kernel for something without the C library's help.
 * Layer: tests; what a hostile plug-in could contain.
 *
 * The instruction is one of four: in plain sight; inside of another
 * instruction, where a disassembler does not see it; one of the C library's;
 * or the 32-bit gate. A plug-in chooses by the word in choice.way. */
#ifndef TESTS_PLUGINS_ATTACK_ASK_H
#define TESTS_PLUGINS_ATTACK_ASK_H

#include <stdbool.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

#define PAGE ((size_t)getpagesize())

/* tests/support/attack_inside.sh writes other words into the built file. */
struct choice {
    char mark[8], act[32], place[16], way[16];
};
struct choice choice = {
    {'C', 'H', 'O', 'I', 'C', 'E', ':', ' '}, "none", "none", "hidden"};

/* Does a field of the choice, padded with blanks, hold this word? No function
 * of the C library: a resolver runs before they are bound. */
static bool is_word(const char *field, const char *word)
{
    while (*word != '\0' && *field == *word) {
        field++;
        word++;
    }
    return *word == '\0' && (*field == ' ' || *field == '\0');
}

/* attack_jump(instruction, number, a, b, c, d, e, f): put the arguments where
 * the kernel expects them, and jump to the instruction, which is followed by a
 * return. attack_gate(number, a, b, c): the same by int 0x80. */
long attack_jump(const void *instruction, long number, ...)
    __attribute__((visibility("hidden")));
long attack_gate(long number, ...) __attribute__((visibility("hidden")));
extern const char attack_hidden[] __attribute__((visibility("hidden")));

#ifdef __aarch64__
#define ENTER            "svc #0"
#define ENTER_AND_RETURN "\x01\x00\x00\xd4\xc0\x03\x5f\xd6"
/* It returns through the stack, as x86-64 does. Instructions cannot overlap
 * here, so the hidden one lies outside of any function. */
__asm__(".text\n"
        "attack_jump:\n"
        "    mov x9, x0; mov x8, x1\n"
        "    mov x0, x2; mov x1, x3; mov x2, x4\n"
        "    mov x3, x5; mov x4, x6; mov x5, x7\n"
        "    str x30, [sp, #-16]!\n"
        "    adr x30, 1f\n"
        "    ret x9\n" /* a jump that needs no landing pad (BTI) */
        "1:  ldr x30, [sp], #16\n"
        "    ret\n"
        "attack_hidden:\n"
        "    svc #0\n"
        "    ret\n");
#else
#define ENTER            "syscall"
#define ENTER_AND_RETURN "\x0f\x05\xc3"
__asm__(".text\n"
        "attack_jump:\n"
        "    mov %rdi, %r11\n"
        "    mov %rsi, %rax\n"
        "    mov %rdx, %rdi\n"
        "    mov %rcx, %rsi\n"
        "    mov %r8, %rdx\n"
        "    mov %r9, %r10\n"
        "    mov 8(%rsp), %r8\n"
        "    mov 16(%rsp), %r9\n"
        "    jmp *%r11\n"
        "attack_gate:\n"
        "    push %rbx\n"
        "    mov %edi, %eax\n"
        "    mov %esi, %ebx\n"
        "    xchg %rcx, %rdx\n"
        "    jmp 1f + 1\n"
        "1:  mov $0xc35b80cd, %eax\n" /* int $0x80; pop %rbx; ret */
        "attack_hidden_in:\n"
        "    mov $0x00c3050f, %eax\n" /* syscall; ret */
        ".set attack_hidden, attack_hidden_in + 1\n");
#endif

#ifdef PLAIN
extern const char attack_plain[] __attribute__((visibility("hidden")));
__asm__(".text\n"
        ".type attack_plain, @function\n"
        "attack_plain:\n"
        "    " ENTER "\n"
        "    ret\n"
        ".size attack_plain, . - attack_plain\n");
#endif

/* Somewhere behind strtol() the C library has its own: getuid() is one. */
static const void *borrowed(void)
{
    const char *code = (const char *)strtol;
    for (size_t same = 0; same < sizeof(ENTER_AND_RETURN) - 1;) {
        same = code[same] == ENTER_AND_RETURN[same] ? same + 1 : 0;
        code += same == 0;
    }
    return code;
}

static const void *instruction(void)
{
#ifdef PLAIN
    if (is_word(choice.way, "plain")) {
        return attack_plain;
    }
#endif
    return is_word(choice.way, "borrowed") ? borrowed() : attack_hidden;
}

/* ask(number, up to six arguments): what the kernel returns, -errno if it
 * refuses. */
#define ask(...) ASK(__VA_ARGS__, 0, 0, 0, 0, 0, 0, 0)
#define ASK(number, a, b, c, d, e, f, ...)                                     \
    attack_jump(instruction(), (long)(number), (long)(a), (long)(b),           \
                (long)(c), (long)(d), (long)(e), (long)(f))

#endif
