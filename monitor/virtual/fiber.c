/* fiber.c: ucontext(3) starts a fiber, and _longjmp switches between fibers, because swapcontext
 * makes a system call. Stacks are kept for the next fiber: a simulation makes many. */
#undef _FORTIFY_SOURCE /* its longjmp refuses to change stacks */
#include "fiber.h"

#include <setjmp.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <ucontext.h>

/* These exist only with the address sanitizer, which needs to know the current stack. */
__attribute__((weak)) void __sanitizer_start_switch_fiber(void **fake_stack, const void *stack,
                                                          size_t size_bytes);
__attribute__((weak)) void __sanitizer_finish_switch_fiber(void *fake_stack, const void **stack,
                                                           size_t *size_bytes);

enum { STACK_BYTES = 256 * 1024, STACKS_KEPT = 64 };

struct fiber {
	jmp_buf context;
	void *stack, *fake_stack;
	fiber_body *body;
	void *argument;
	bool started, ended;
};

static jmp_buf outside;
static const void *outside_stack;
static size_t outside_bytes;
static struct fiber *running;
static void *stacks[STACKS_KEPT];
static int stacks_kept;

static void *stack_take(void)
{
	void *stack;

	if (stacks_kept > 0)
		return stacks[--stacks_kept];
	stack = mmap(NULL, STACK_BYTES, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
	if (stack == MAP_FAILED) {
		perror("fiber: no memory for a stack");
		abort();
	}
	return stack;
}

static void stack_give_back(void *stack)
{
	if (stacks_kept < STACKS_KEPT)
		stacks[stacks_kept++] = stack;
	else
		munmap(stack, STACK_BYTES);
}

static void leave_for(void **fake_stack, const void *stack, size_t size_bytes)
{
	if (__sanitizer_start_switch_fiber != NULL)
		__sanitizer_start_switch_fiber(fake_stack, stack, size_bytes);
}

static void arrive_from(void *fake_stack, const void **stack, size_t *size_bytes)
{
	if (__sanitizer_finish_switch_fiber != NULL)
		__sanitizer_finish_switch_fiber(fake_stack, stack, size_bytes);
}

static void run(void)
{
	arrive_from(NULL, &outside_stack, &outside_bytes);
	running->body(running->argument);
	running->ended = true;
	fiber_pause();
}

struct fiber *fiber_new(fiber_body *body, void *argument)
{
	struct fiber *fiber = calloc(1, sizeof(*fiber));

	if (fiber == NULL)
		abort();
	fiber->body = body;
	fiber->argument = argument;
	fiber->stack = stack_take();
	return fiber;
}

static void start(struct fiber *fiber)
{
	static ucontext_t context;

	fiber->started = true;
	getcontext(&context);
	context.uc_stack = (stack_t){ .ss_sp = fiber->stack, .ss_size = STACK_BYTES };
	makecontext(&context, run, 0);
	setcontext(&context);
}

void fiber_resume(struct fiber *fiber)
{
	static void *fake_stack;

	running = fiber;
	if (_setjmp(outside) == 0) {
		leave_for(&fake_stack, running->stack, STACK_BYTES);
		if (!running->started)
			start(running);
		_longjmp(running->context, 1);
	}
	arrive_from(fake_stack, NULL, NULL);
	running = NULL;
}

void fiber_pause(void)
{
	if (_setjmp(running->context) == 0) {
		leave_for(running->ended ? NULL : &running->fake_stack, outside_stack,
		          outside_bytes);
		_longjmp(outside, 1);
	}
	arrive_from(running->fake_stack, NULL, NULL);
}

bool fiber_ended(const struct fiber *fiber)
{
	return fiber->ended;
}

void fiber_free(struct fiber **fiber)
{
	if (*fiber == NULL)
		return;
	stack_give_back((*fiber)->stack);
	free(*fiber);
	*fiber = NULL;
}
