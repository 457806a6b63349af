/* oracle_members.c - whose majority counts while the members change.
 * Layer: tester/cluster/oracle. See oracle_members.h. */
#include "tester/cluster/oracle/oracle_members.h"

#include <inttypes.h>

#include "base/assert.h"
#include "base/text.h"
#include "tester/cluster/oracle/oracle_state.h"

/* From the top: a tag, the voters, the learners, the salt. The tag is above
 * every value that random_value() draws. */
#define CHANGE_TAG UINT64_C(0xc0f16e)
enum { TAG_AT = 40, VOTERS_AT = 32, LEARNERS_AT = 24 };

uint64_t change_value(struct raft_members to, uint64_t salt)
{
    LAB_ASSERT(to.voters != 0 && (to.voters & to.learners) == 0);
    LAB_ASSERT((to.voters | to.learners) >> MEMBERS_MAX == 0);
    return CHANGE_TAG << TAG_AT | to.voters << VOTERS_AT |
           to.learners << LEARNERS_AT | (salt & ((1U << LEARNERS_AT) - 1));
}

bool change_of_value(uint64_t value, struct raft_members *to)
{
    *to = (struct raft_members){(uint8_t)(value >> VOTERS_AT),
                                (uint8_t)(value >> LEARNERS_AT)};
    return value >> TAG_AT == CHANGE_TAG && to->voters != 0 &&
           (to->voters & to->learners) == 0;
}

static bool is_change(const struct oracle *oracle, uint64_t value,
                      struct raft_members *to)
{
    return oracle->members.first_voters != 0 && change_of_value(value, to) &&
           (to->voters | to->learners) >> oracle->count == 0;
}

/* ---- Changes -------------------------------------------------------------*/

void oracle_allow_changes(struct oracle *oracle, unsigned first_voters)
{
    LAB_ASSERT(oracle->count <= MEMBERS_MAX && first_voters != 0);
    oracle->members.first_voters = first_voters;
}

void oracle_let_learners_lead(struct oracle *oracle)
{
    oracle->members.learners_lead = true;
}

bool oracle_is_change(const struct oracle *oracle, struct bytes command,
                      struct raft_members *to)
{
    struct command unpacked;
    return oracle->members.first_voters != 0 &&
           command_unpack(command, &unpacked) &&
           is_change(oracle, unpacked.value, to);
}

static size_t add(struct changes *changes, struct raft_members to,
                  uint64_t index)
{
    changes->list = oracle_grow(changes->list, changes->count, &changes->room,
                                sizeof(changes->list[0]));
    changes->list[changes->count] = (struct change){to, index, 0};
    return changes->count++;
}

size_t oracle_change_offered(struct oracle *oracle, struct raft_members to)
{
    return add(&oracle->members.offered, to, UINT64_MAX);
}

void oracle_change_answered(struct oracle *oracle, size_t offer,
                            struct raft_start start)
{
    struct changes *offered = &oracle->members.offered;
    offered->list[offer].index = start.is_leader ? start.index : 0;
    offered->list[offer].term = start.term;
    if (!start.is_leader && offer + 1 == offered->count) {
        offered->count--; /* most offers are refused */
    }
}

void members_applied(struct oracle *oracle, uint64_t value)
{
    struct raft_members to;
    if (is_change(oracle, value, &to)) {
        add(&oracle->members.applied, to, oracle->highest);
    }
}

/* ---- The window of an index ----------------------------------------------*/

/* The oracle that takes reports aside sees no commands: it asks its owner. */
static const struct members *members_of(const struct oracle *oracle)
{
    return oracle->owner ? &oracle->owner->members : &oracle->members;
}

/* The last change applied up to an index, or the one `back` changes before. */
static struct raft_members applied_change(const struct oracle *oracle,
                                          uint64_t index, size_t back)
{
    const struct members *members = members_of(oracle);
    size_t count = members->applied.count;
    while (count > 0 && members->applied.list[count - 1].index > index) {
        count--;
    }
    return count > back ? members->applied.list[count - 1 - back].to
                        : (struct raft_members){members->first_voters, 0};
}

struct raft_members oracle_members(const struct oracle *oracle, uint64_t index)
{
    if (members_of(oracle)->first_voters == 0) {
        return (struct raft_members){(UINT64_C(1) << oracle->count) - 1, 0};
    }
    return applied_change(oracle, index, 0);
}

static uint64_t everyone(struct raft_members members)
{
    return members.voters | members.learners;
}

unsigned oracle_sure_members(const struct oracle *oracle, uint64_t index)
{
    const struct changes *offered = &members_of(oracle)->offered;
    uint64_t sure = everyone(oracle_members(oracle, index));

    for (size_t i = 0; i < offered->count; i++) {
        if (offered->list[i].index > index) {
            sure &= everyone(offered->list[i].to);
        }
    }
    return (unsigned)sure;
}

static void compare(struct change_size *least, struct raft_members from,
                    struct raft_members to)
{
    int voters = __builtin_popcountll(from.voters ^ to.voters);
    int servers = __builtin_popcountll((from.voters ^ to.voters) |
                                       (from.learners ^ to.learners));
    least->voters = voters < least->voters ? voters : least->voters;
    least->servers = servers < least->servers ? servers : least->servers;
}

struct change_size oracle_change_size(const struct oracle *oracle,
                                      struct raft_members to)
{
    const struct members *members = &oracle->members;
    struct raft_members now = applied_change(oracle, UINT64_MAX, 0);
    struct change_size size = {MEMBERS_MAX, MEMBERS_MAX, false};
    compare(&size, now, to);
    if (size.servers == 0) {
        return size;
    }
    uint64_t seen = members->first_voters;
    for (size_t i = 0; i < members->applied.count; i++) {
        seen |= everyone(members->applied.list[i].to);
    }
    uint64_t gone = seen & ~everyone(now);
    for (size_t i = 0; i < members->offered.count; i++) {
        const struct change *change = &members->offered.list[i];
        if (change->index > oracle->highest) {
            compare(&size, change->to, to);
            gone |= seen & ~everyone(change->to);
            seen |= everyone(change->to);
        }
    }
    size.readmits = (everyone(to) & gone) != 0;
    return size;
}

static bool is_majority(unsigned servers, uint64_t voters)
{
    return 2 * __builtin_popcountll(servers & voters) >
           __builtin_popcountll(voters);
}

bool oracle_is_quorum(const struct oracle *oracle, unsigned servers,
                      uint64_t index)
{
    const struct members *members = members_of(oracle);
    if (members->first_voters == 0) {
        return __builtin_popcount(servers) > oracle->count / 2;
    }
    bool found =
        is_majority(servers, applied_change(oracle, index, 0).voters) ||
        is_majority(servers, applied_change(oracle, index, 1).voters);
    for (size_t i = members->offered.count; !found && i-- > 0;) {
        const struct change *change = &members->offered.list[i];
        found =
            change->index > index && is_majority(servers, change->to.voters);
    }
    return found;
}

bool oracle_members_may_change(const struct oracle *oracle)
{
    const struct changes *offered = &oracle->members.offered;
    bool any = false;
    for (size_t i = 0; i < offered->count; i++) {
        any |= offered->list[i].index > 0;
    }
    return any;
}

bool oracle_suffices(const struct oracle *oracle, unsigned servers,
                     uint64_t term)
{
    const struct changes *offered = &oracle->members.offered;
    uint64_t previous = applied_change(oracle, UINT64_MAX, 1).voters;
    bool enough =
        is_majority(servers, oracle_members(oracle, UINT64_MAX).voters) &&
        (previous == 0 || is_majority(servers, previous));
    for (size_t i = 0; i < offered->count; i++) {
        const struct change *change = &offered->list[i];
        enough &= change->index <= oracle->highest ||
                  (is_majority(servers, change->to.voters) &&
                   change->term > 0 && change->term >= term);
    }
    return enough || __builtin_popcount(servers) == oracle->count;
}

bool oracle_may_be_alone(const struct oracle *oracle, int server)
{
    return oracle_is_quorum(oracle, 1U << (server - oracle->first) % 32, 0);
}

void members_check_leader(struct oracle *oracle, int server, uint64_t term)
{
    const struct members *members = members_of(oracle);
    uint64_t voters = members->first_voters;
    for (size_t i = 0; i < members->offered.count; i++) {
        const struct change *change = &members->offered.list[i];
        uint64_t eligible =
            members->learners_lead ? everyone(change->to) : change->to.voters;
        voters |= change->index > 0 ? eligible : 0;
    }
    if (voters != 0 && !(voters >> server & 1)) {
        oracle_complain(oracle, "only voters are elected",
                        "server %d became leader in term %" PRIu64
                        ", but no configuration has ever made it a voter",
                        server, term);
    }
}

struct quorum_text oracle_quorum_text(const struct oracle *oracle,
                                      uint64_t index)
{
    struct quorum_text quorum;
    struct text text = {quorum.text, quorum.text + sizeof(quorum.text)};
    uint64_t voters = oracle_members(oracle, index).voters;
    if (members_of(oracle)->first_voters == 0) {
        text_put(&text, "a majority of %d servers is %d", oracle->count,
                 oracle->count / 2 + 1);
        return quorum;
    }
    text_put(&text, "that is no majority of the voters (");
    for (int i = 0; i < oracle->count; i++) {
        if (voters >> i & 1) {
            text_put(&text, "%d%s", i, voters >> i > 1 ? ", " : "");
        }
    }
    text_put(&text, "), nor of the previous or any proposed ones");
    return quorum;
}
