# Publishes the lab and the documentation of each release to GitHub Pages. The source of Pages must be "GitHub
# Actions" in the repository's settings, and the environment github-pages must accept the tags v*.
name: pages

# ci.yml calls this workflow after a tag has passed all checks.
on: workflow_call

permissions:
  contents: write
  pages: write
  id-token: write

concurrency: pages

jobs:
  publish:
    runs-on: ubuntu-latest
    container: debian:12
    environment:
      name: github-pages
      url: ${{ steps.deploy.outputs.page_url }}
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git make
      - uses: actions/checkout@v7
      - id: pages
        uses: actions/configure-pages@v6
      - run: make engine && SITE_URL="$BASE_URL/$GITHUB_REF_NAME/" tools/web.sh site
        env:
          BASE_URL: ${{ steps.pages.outputs.base_url }}
          REPOSITORY_URL: ${{ github.server_url }}/${{ github.repository }}
      # A deployment replaces the whole site, so the branch gh-pages keeps the files of earlier releases.
      - name: Add this release to the earlier ones
        run: |
          git config --global --add safe.directory '*'
          git config --global user.name 'github-actions[bot]'
          git config --global user.email 'github-actions[bot]@users.noreply.github.com'
          earlier=$(git ls-remote origin refs/heads/gh-pages)
          git worktree add --detach build/pages
          cd build/pages
          if [ -n "$earlier" ]; then
            git fetch --depth 1 origin gh-pages
            git switch --detach FETCH_HEAD
          else
            git switch --orphan gh-pages
          fi
          ../../tools/pages.sh ../site "$GITHUB_REF_NAME" .
          git add --all
          git commit --quiet --allow-empty --message "Publish $GITHUB_REF_NAME"
          git push origin HEAD:refs/heads/gh-pages
      # A rerun still sees the artifacts of earlier attempts, and the deployment refuses two of the same name.
      - uses: actions/upload-pages-artifact@v5
        with:
          name: github-pages-${{ github.run_attempt }}
          path: build/pages
      - id: deploy
        uses: actions/deploy-pages@v5
        with:
          artifact_name: github-pages-${{ github.run_attempt }}
